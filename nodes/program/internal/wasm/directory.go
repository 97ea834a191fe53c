package wasm

import (
	"path"
	"slices"
	"strings"

	"github.com/orrery-sim/orrery/sim"
)

// This file has the names of files. A name is an absolute path without its first slash and without symbolic links.

const (
	longestName = 255
	mostLinks   = 40 // symbolic links in one path
)

// fixedDirs always exist. They and the system's files are not on the disk, and directories do not list them.
var fixedDirs = []string{"", "tmp", "etc", "dev"}

// A directory is a file of the simulated disk whose name ends with a slash, because that disk has no directories.
type directory struct {
	noClose
	name    string    // "" is the root
	f       *sim.File // nil for fixedDirs and in the image
	entries []entry
	at      int64 // in entries
}

type entry struct {
	name   string
	number uint64
	mode   uint32
}

func (d *directory) position() *int64                 { return &d.at }
func (d *directory) size() int64                      { return int64(len(d.entries)) }
func (d *directory) read(*guest, []byte) (int, errno) { return 0, eIsDir }

func (g *guest) isDir(name string) bool {
	return slices.Contains(fixedDirs, name) || g.p.Exists(name+"/") || g.image().has(name+"/")
}

func parent(name string) string { return name[:max(strings.LastIndexByte(name, '/'), 0)] }

// systemFile returns the content of a file that tells programs about the machine.
func (g *guest) systemFile(name string) (content string, ok bool) {
	switch name {
	case "etc/hosts":
		return g.hosts(), true
	case "etc/nsswitch.conf":
		return "hosts: files\n", true
	case "etc/hostname":
		return g.p.Node().Name() + "\n", true
	case "etc/passwd":
		return "root:x:0:0:root:/:/sbin/nologin\n", true
	case "etc/group":
		return "root:x:0:\n", true
	case "proc/sys/net/core/somaxconn":
		return "4096\n", true
	}
	return "", false
}

// find returns the file with a name, or nil. It can be a symbolic link.
func (g *guest) find(name string) file {
	switch {
	case g.p.Exists(name + "/"):
		return &directory{name: name, f: g.onDisk(name + "/")}
	case g.image().has(name): // the disk can have an incomplete copy
		return &systemFile{name: name, content: g.image().contents[name]}
	case g.p.Exists(name):
		return &diskFile{f: g.onDisk(name)}
	case g.isDir(name):
		return &directory{name: name}
	}
	switch name {
	case "dev/null", "dev/zero", "dev/random", "dev/urandom":
		return &device{name: name}
	case assertionsDevice:
		return &assertions{device: device{name: "dev/null"}}
	case "dev/stdin", "dev/stdout", "dev/stderr":
		return g.files[uint32(slices.Index([]string{"dev/stdin", "dev/stdout", "dev/stderr"}, name))]
	}
	if content, ok := g.systemFile(name); ok {
		return &systemFile{name: name, content: content}
	}
	return nil
}

func (g *guest) onDisk(name string) *sim.File {
	f, err := g.p.Open(name)
	must(numberOf(err))
	return f
}

func (g *guest) existing(name string) file {
	f := g.find(name)
	if f == nil {
		panic(eNoEnt)
	}
	return f
}

// resolve returns the name for a path, seen from a directory. Only its last part may be missing. follow says whether a
// symbolic link in the last part counts.
func (g *guest) resolve(dir, rest string, follow bool) string {
	if rest == "" {
		panic(eNoEnt)
	}
	name := dir
	if rest[0] == '/' {
		name = ""
	}
	for links := 0; rest != ""; {
		part, after, slash := strings.Cut(rest, "/")
		rest = strings.TrimLeft(after, "/")
		switch {
		case part == "" || part == ".":
			continue
		case part == "..":
			name = parent(name)
			continue
		case len(part) > longestName:
			panic(eNameTooLong)
		case name == "" && (part == "proc" || part == "sys") && !g.isDir(part):
			return g.kernelFile(path.Join(part, rest))
		}
		if name = path.Join(name, part); g.isDir(name) {
			continue
		}
		f := g.find(name)
		switch a := attributesOf(f); {
		case a != nil && a.Target != "" && (slash || follow):
			if links++; links > mostLinks {
				panic(eLoop)
			}
			if name = parent(name); a.Target[0] == '/' {
				name = ""
			}
			if slash {
				rest = "/" + rest
			}
			rest = a.Target + rest
		case f != nil && slash:
			panic(eNotDir)
		case rest != "":
			panic(eNoEnt)
		}
	}
	return name
}

// kernelFile returns the name of a file in /proc or /sys, if the machine has it.
func (g *guest) kernelFile(name string) string {
	if _, ok := g.systemFile(name); !ok {
		e := g.lack("the files in /"+strings.Split(name, "/")[0], eNoEnt)
		g.lacked.sign = "/" + name
		panic(e)
	}
	return name
}

// list returns the entries of a directory, sorted.
func (g *guest) list(dir string) (entries []entry) {
	if dir != "" {
		dir += "/"
	}
	names := slices.Concat(g.p.Files(), g.image().names(dir))
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		rest, ok := strings.CutPrefix(name, dir)
		if rest = strings.TrimSuffix(rest, "/"); ok && rest != "" && !strings.Contains(rest, "/") {
			s := g.status(g.find(dir + rest))
			entries = append(entries, entry{rest, s.Number, s.Mode})
		}
	}
	return entries
}

// create adds a file, a directory, a socket or a symbolic link to the disk.
func (g *guest) create(name string, mode uint32, target string) *sim.File {
	if g.find(name) != nil {
		panic(eExist)
	}
	if !g.isDir(parent(name)) {
		panic(eNoEnt)
	}
	if target == "" {
		mode &^= g.umask
	}
	onDisk := name
	if mode&modeType == modeDirectory {
		onDisk += "/"
	}
	f, err := g.p.Create(onDisk, sim.Attributes{Mode: mode, Accessed: g.now(), Modified: g.now(), Target: target})
	must(g.changedEntry(name, err))
	return f
}

// changedEntry sets the time of the directory that holds a name, unless the change has failed.
func (g *guest) changedEntry(name string, err error) errno {
	if a := attributesOf(g.find(parent(name))); err == nil && a != nil {
		a.Modified = g.now()
	}
	return numberOf(err)
}

// openFile is the system call open, for a resolved name.
func (g *guest) openFile(name string, flags uint64, mode uint32) (file, errno) {
	writes := flags&openAccess != openRead
	if (writes || flags&openTruncate != 0) && g.image().has(name) {
		g.copyUp(name)
	}
	f := g.find(name)
	if _, isSystem := f.(*systemFile); isSystem && writes {
		return nil, g.lack("changes of /"+name, eAccess)
	}
	switch {
	case flags&openTemporary != 0:
		return nil, g.lack("the flag O_TMPFILE", eNotSup)
	case f == nil && flags&openCreate == 0:
		return nil, eNoEnt
	case f == nil:
		return &diskFile{f: g.create(name, modeRegular|mode&^modeType, ""), flags: flags}, 0
	case flags&openCreate != 0 && flags&openExclusive != 0:
		return nil, eExist
	}
	switch kind := g.status(f).Mode & modeType; {
	case kind == modeDirectory && (writes || flags&openCreate != 0):
		return nil, eIsDir
	case kind != modeDirectory && flags&openDirectory != 0:
		return nil, eNotDir
	case kind == modeLink:
		return nil, eLoop
	case kind == modeSocket:
		return nil, eNxIO
	case strings.HasPrefix(name, "dev/std"):
		g.copies[f]++
	}
	if d, ok := f.(*diskFile); ok {
		if d.flags = flags; flags&openTruncate != 0 {
			must(g.truncate(&diskFile{f: d.f, flags: openWrite}, 0))
		}
	}
	return f, 0
}

func (g *guest) makeDir(name string, mode uint32) errno {
	g.create(name, modeDirectory|mode&^modeType, "")
	return 0
}

func (g *guest) unlink(name string) errno {
	if g.isDir(name) {
		return eIsDir
	}
	return g.changedEntry(name, g.remove(name))
}

func (g *guest) removeDir(name string) errno {
	switch {
	case g.p.Exists(name), g.image().has(name):
		return eNotDir
	case len(g.list(name)) > 0:
		return eNotEmpty
	}
	return g.changedEntry(name, g.remove(name+"/"))
}

func (g *guest) link(from, to string) errno {
	switch {
	case g.isDir(from):
		return ePerm
	case g.find(to) != nil:
		return eExist
	}
	g.copyUp(from)
	return g.changedEntry(to, g.p.Link(from, to))
}

func (g *guest) rename(from, to string) errno {
	source, replaced, slash := g.existing(from), g.find(to), ""
	switch {
	case replaced != nil && g.status(source).Number == g.status(replaced).Number:
		return 0
	case !g.isDir(from) && g.isDir(to):
		return eIsDir
	case !g.isDir(from):
	case strings.HasPrefix(to, from+"/"):
		return eInval
	case replaced != nil && !g.isDir(to):
		return eNotDir
	case len(g.list(to)) > 0:
		return eNotEmpty
	default:
		slash = "/"
	}
	g.copyUp(from)
	g.copyUp(to) // a crash can undo the rename
	err := g.p.Rename(from+slash, to+slash)
	must(g.changedEntry(from, err))
	return g.changedEntry(to, nil)
}
