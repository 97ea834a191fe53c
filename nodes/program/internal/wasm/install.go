package wasm

import (
	"path"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/sim"
)

// Installation has files that one node puts on its disk before the first start of its program, and again after the disk
// was wiped. They are ordinary files from then on. The zero value has none.
type Installation struct {
	Folder string // it exists even without files

	files []installedFile
	done  bool
	image image
}

type installedFile struct{ name, content string }

// Add adds a file, and the folders in its path.
func (in *Installation) Add(name, content string) {
	in.files = append(in.files, installedFile{nameOf(name), content})
}

func nameOf(file string) string { return strings.TrimPrefix(path.Join("/", file), "/") }

// install returns when all files are durable. It waits for the end of faults of the disk.
func (in *Installation) install(p *sim.Proc) {
	const pause, patience = 100 * time.Millisecond, time.Minute
	if in == nil || in.done && len(p.Files()) > 0 {
		return
	}
	clear(in.image.gone) // the copies are gone with the disk
	in.done = len(in.files) == 0 && in.Folder == ""
	for start, first := p.Elapsed(), true; !in.done; first = false {
		err := in.write(p)
		if in.done = err == nil; in.done {
			return
		}
		if first {
			p.Print("cannot install the files: " + err.Error())
		}
		if p.Elapsed()-start > patience {
			p.Fail("program", "%s cannot install its files: %v", p.Node().Name(), err)
		}
		p.Sleep(pause)
	}
}

func (in *Installation) write(p *sim.Proc) error {
	if err := makeFolders(p, strings.Trim(in.Folder, "/")); err != nil {
		return err
	}
	for _, file := range in.files {
		if err := makeFolders(p, parent(file.name)); err != nil {
			return err
		}
		f, err := p.Open(file.name)
		if err != nil {
			return err
		}
		if err := f.WriteAt(p, []byte(file.content), 0); err != nil {
			return err
		}
		if err := f.Sync(p); err != nil {
			return err
		}
	}
	return p.SyncDir()
}

func makeFolders(p *sim.Proc, dir string) error {
	for ; dir != "" && dir != "tmp"; dir = parent(dir) {
		if _, err := p.Open(dir + "/"); err != nil {
			return err
		}
	}
	return nil
}
