package scenarios

import (
	"bufio"
	"encoding/hex"
	"errors"
	"fmt"
	"io"

	"github.com/orrery-sim/orrery/internal/base/inventory"
)

// Statements counts the statements of the programs in a sweep with the knob cover.
type Statements struct {
	All     int `json:"all"`
	Reached int `json:"reached"` // by at least one seed
}

// codeCoverage is what the seeds of a sweep have reached in the code of programs.
type codeCoverage struct {
	blocks  []inventory.Block
	reached map[string]bool // by place, because several programs can have the same package
}

func newCodeCoverage(r *Run) *codeCoverage {
	if c, ok := r.Cluster.State().(inventory.Covered); ok && len(c.Blocks()) > 0 {
		return &codeCoverage{c.Blocks(), map[string]bool{}}
	}
	return nil
}

func reachedCode(r *Run) string {
	if c, ok := r.Cluster.State().(inventory.Covered); ok {
		return hex.EncodeToString(c.Reached())
	}
	return ""
}

// each visits each block once.
func (c *codeCoverage) each(visit func(b inventory.Block, reached bool)) {
	seen := map[string]bool{}
	for _, b := range c.blocks {
		if !seen[b.Place] {
			visit(b, c.reached[b.Place])
		}
		seen[b.Place] = true
	}
}

// addCode adds the blocks that a seed has reached.
func (s *Summary) addCode(code string) {
	bits, err := hex.DecodeString(code)
	if s.code == nil || err != nil {
		return
	}
	before := len(s.code.reached)
	for i, b := range s.code.blocks {
		if i/8 < len(bits) && bits[i/8]>>(i%8)&1 != 0 {
			s.code.reached[b.Place] = true
		}
	}
	if s.Statements != nil && len(s.code.reached) == before {
		return
	}
	s.Statements = &Statements{}
	s.code.each(func(b inventory.Block, reached bool) {
		if s.Statements.All += b.Statements; reached {
			s.Statements.Reached += b.Statements
		}
	})
}

// WriteCoverProfile writes which statements of the user's programs the seeds have reached, for go tool cover. The sweep must have
// had the knob cover=yes.
func (s *Summary) WriteCoverProfile(w io.Writer) error {
	if s.code == nil {
		return errors.New("the sweep has counted no statements: it needs Go programs, and the knob cover=yes")
	}
	out := bufio.NewWriter(w) // it keeps its first error
	_, _ = out.WriteString("mode: set\n")
	s.code.each(func(b inventory.Block, reached bool) {
		count := 0
		if reached {
			count = 1
		}
		_, _ = fmt.Fprintln(out, b.Place, b.Statements, count)
	})
	return out.Flush()
}
