package deploy

import (
	"fmt"
	"slices"

	"github.com/orrery-sim/orrery/internal/base/inventory"
	"github.com/orrery-sim/orrery/internal/base/textfile"
	"github.com/orrery-sim/orrery/nodes/program/internal/cover"
	"github.com/orrery-sim/orrery/nodes/program/internal/wasm"
	"github.com/orrery-sim/orrery/scenarios"
)

// coverKnob is a knob, because a program with counters is another program, and a seed gives it another run.
var coverKnob = scenarios.Knob{
	Name: inventory.CoverKnob, Default: "no", Choices: []string{"no", "yes"}, Hidden: true,
	Help: "count the statements that your programs reach, for sweep --cover",
}

// addCoverKnob reports whether it has added the knob. That needs source code, and no variable with its name.
func (d *Deployment) addCoverKnob(s *scenarios.System) bool {
	hasSource := false
	for _, k := range d.Kinds {
		if slices.ContainsFunc(k.Env, func(v Variable) bool { return k.knob(v.Name) == coverKnob.Name }) {
			return false
		}
		hasSource = hasSource || k.Program.hasSource()
	}
	if hasSource {
		s.Knobs = append(s.Knobs, coverKnob)
	}
	return hasSource
}

// covered is a program with counters.
type covered struct {
	code     *wasm.Program
	counters cover.Program
}

func buildCovered(folder string, tags []string) (c *covered, err error) {
	c = &covered{}
	c.code, err = wasm.BuildEdited(folder, tags, c.counters.Edit)
	return c, err
}

// hasSource reports whether the program is a Go package of the user.
func (s *Source) hasSource() bool { return s != nil && s.isOwn() && textfile.Ext(s.Path) != ".wasm" }

// counts reports whether a program of the kind has counters in a run.
func (k *Kind) counts(s *Source, v scenarios.Values) bool {
	return k.coverable && v[inventory.CoverKnob] == "yes" && s.hasSource()
}

// coverage is what the programs of a run have reached.
type coverage struct {
	blocks     []inventory.Block
	firstBlock map[*Source]int
	reached    []byte
	running    map[string]func() // by server: adds what its process has reached so far
}

// cover sets the options with which a server counts, if it does.
func (r *Running) cover(server string, k *Kind, s *Source, o *wasm.Options) {
	if !k.counts(s, r.cluster.Values) {
		return
	}
	built, err := s.covered()
	if err != nil {
		panic(fmt.Sprintf("deploy: a program that was built cannot be loaded: %v", err))
	}
	c := &r.coverage
	first, known := c.firstBlock[s]
	if !known {
		first, c.blocks = len(c.blocks), append(c.blocks, built.counters.Blocks...)
		c.firstBlock[s], c.reached = first, make([]byte, (len(c.blocks)+7)/8)
	}
	o.Loaded = func(memory func() []byte) (ended func()) {
		built.counters.Locate(memory())
		read := func() {
			built.counters.Read(memory(), func(block int) { c.reached[(first+block)/8] |= 1 << ((first + block) % 8) })
		}
		c.running[server] = read
		return func() {
			read()
			delete(c.running, server)
		}
	}
}

var _ inventory.Covered = (*Running)(nil)

// Blocks implements inventory.Covered.
func (r *Running) Blocks() []inventory.Block { return r.coverage.blocks }

// Reached implements inventory.Covered.
func (r *Running) Reached() []byte {
	for _, read := range r.coverage.running { // order-free: each only sets bits
		read()
	}
	return append([]byte(nil), r.coverage.reached...)
}
