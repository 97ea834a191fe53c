// Package cover adds counters to Go files, and reads them from the memory of a running program. Go's own way, go build -cover, has
// the program write them when it exits. A server never does, and a crash would lose them.
package cover

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync"

	"github.com/orrery-sim/orrery/internal/base/inventory"
	"github.com/orrery-sim/orrery/nodes/program/internal/cache"
	"github.com/orrery-sim/orrery/nodes/program/internal/toolchain"
)

// Program has the counters of one program. The zero value has none.
type Program struct {
	Blocks []inventory.Block

	files  []*file
	locate sync.Once
}

// file has the counters of some blocks. In the program they are an array of 32-bit numbers, after a mark and the index of the file.
type file struct {
	first, count int // in Blocks
	address      int // of the counters; 0 if the linker has dropped them, because nothing calls the code
}

const (
	mark        = "orrery cover"
	counterSize = 4
)

// Edit adds counters to all files of a program. Their lines keep their numbers. It forgets the files of earlier calls.
func (p *Program) Edit(g *toolchain.Go, files []toolchain.File) (err error) {
	p.Blocks, p.files = nil, nil
	for i, f := range files {
		if files[i].Text, err = p.add(g, f); err != nil {
			return err
		}
	}
	return nil
}

func (p *Program) add(g *toolchain.Go, f toolchain.File) ([]byte, error) {
	importPath, path := f.ImportPath, f.Path
	text, err := annotated(g, f)
	if err != nil {
		return nil, fmt.Errorf("go tool cover, for %s: %w", path, err)
	}
	_, text, _ = strings.Cut(text, "\n") // a line directive with the path on this machine
	end := strings.LastIndex(text, "\nvar "+variable+" = struct")
	if end < 0 {
		return nil, fmt.Errorf("go tool cover has added no counters to %s", path)
	}
	blocks, err := readBlocks(importPath+"/"+filepath.Base(path), text[end:])
	if err != nil {
		return nil, fmt.Errorf("go tool cover, for %s: %w", path, err)
	}
	name := variable + strconv.Itoa(len(p.files))
	edited := fmt.Appendf(nil, "%s\nvar %s = struct{ Mark [%d]uint8; File uint32; Count [%d]uint32 }{Mark: %#v, File: %d}\n",
		strings.ReplaceAll(text[:end], variable, name), name, len(mark), len(blocks), [len(mark)]byte([]byte(mark)), len(p.files))
	p.files = append(p.files, &file{first: len(p.Blocks), count: len(blocks)})
	p.Blocks = append(p.Blocks, blocks...)
	return edited, nil
}

const variable = "orreryCounters_"

// annotated returns the output of go tool cover. It is cached, because each worker of a sweep needs it for each file.
func annotated(g *toolchain.Go, f toolchain.File) (string, error) {
	entry := fmt.Sprintf("%x", sha256.Sum256(append([]byte(g.GOVERSION+"\n"), f.Text...)))
	if old, ok := cache.Cover.Read(entry); ok {
		return string(old), nil
	}
	scratch, err := cache.Cover.Scratch()
	if err != nil {
		return "", err
	}
	defer scratch.Remove()
	copied := filepath.Join(scratch.Dir, filepath.Base(f.Path)) // the user's file may have changed since it was read
	if err := os.WriteFile(copied, toolchain.Unix(f.Text), 0o644); err != nil {
		return "", err
	}
	out, err := g.With("GOOS=", "GOARCH=").Run("tool", "cover", "-mode=set", "-var="+variable, copied)
	if err != nil {
		return "", err
	}
	_ = cache.Cover.Write(entry, out) // without it, the next build takes longer
	return string(out), nil
}

var (
	positionLine   = regexp.MustCompile(`(?m)^\s*(\d+), (\d+), 0x([0-9a-f]{1,8}), // \[\d+\]$`)
	statementsLine = regexp.MustCompile(`(?m)^\s*(\d{1,5}), // \d+$`)
)

// readBlocks reads the declaration that go tool cover appends to a file.
func readBlocks(name, declaration string) (blocks []inventory.Block, err error) {
	positions, statements := positionLine.FindAllStringSubmatch(declaration, -1), statementsLine.FindAllStringSubmatch(declaration, -1)
	if len(positions) != len(statements) || !strings.Contains(declaration, fmt.Sprintf("[%d]uint32", len(positions))) {
		return nil, fmt.Errorf("its output has an unknown form: %.200q", declaration)
	}
	for i, m := range positions {
		columns, _ := strconv.ParseUint(m[3], 16, 32) // the patterns allow only numbers that fit
		count, _ := strconv.Atoi(statements[i][1])
		place := fmt.Sprintf("%s:%s.%d,%s.%d", name, m[1], columns&0xffff, m[2], columns>>16)
		blocks = append(blocks, inventory.Block{Place: place, Statements: count})
	}
	return blocks, nil
}

// Locate finds the counters in the memory of the program before it starts. They have the same addresses in each start.
func (p *Program) Locate(memory []byte) {
	p.locate.Do(func() {
		for at := 0; ; {
			found := bytes.Index(memory[at:], []byte(mark))
			if at += found + len(mark); found < 0 || at+counterSize > len(memory) {
				return
			}
			if i := binary.LittleEndian.Uint32(memory[at:]); int64(i) < int64(len(p.files)) {
				p.files[i].address = at + counterSize
			}
		}
	})
}

// Read calls a function with the index of each block that a process has reached. [Program.Locate] must come first.
func (p *Program) Read(memory []byte, reached func(block int)) {
	for _, f := range p.files {
		for i := 0; f.address != 0 && i < f.count; i++ {
			if memory[f.address+i*counterSize] != 0 {
				reached(f.first + i)
			}
		}
	}
}
