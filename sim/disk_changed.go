package sim

import (
	"slices"
	"strings"
)

// changedFiles is the body of the event that tells what a power loss did to a disk. It is not part of the hash.
type changedFiles []string

func (c changedFiles) String() string { return "(" + strings.Join(c, ", ") + ")" }

// ChangedFiles returns the sorted names of the files whose writes, length or existence a power loss has undone.
// It returns nil for other events. The caller must not change the slice.
func (e *Event) ChangedFiles() []string {
	names, _ := e.Body.(changedFiles)
	return names
}

// namesInJournal returns the names that a power loss can change, with their files now. A name without a file has nil.
func (d *Disk) namesInJournal() map[string]*inode {
	files := map[string]*inode{}
	for _, e := range d.journal {
		for _, n := range e.names {
			if n.name != "" {
				files[n.name] = d.files[n.name]
			}
		}
	}
	return files
}

// describeChanges returns the body for files with lost content, and for the names that no longer have their earlier file.
func (d *Disk) describeChanges(damaged []string, before map[string]*inode) any {
	names := damaged
	for name, in := range before { // order-free: they are sorted
		if d.files[name] != in {
			names = append(names, name)
		}
	}
	if len(names) == 0 {
		return nil
	}
	slices.Sort(names)
	names = slices.Compact(names)
	for i := range names {
		names[i] = d.config.Root + names[i]
	}
	return changedFiles(names)
}
