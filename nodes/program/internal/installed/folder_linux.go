package installed

import (
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"

	"golang.org/x/sys/unix"
)

// PostgreSQL has more than a thousand files, of which a run changes few. So a data folder serves many runs. The modification time
// of each file is its index in the image, which shows whether a server has written to it or moved another file into its place.
// This file avoids package os where that takes twice as many system calls.

func (h *linux) newFolder(content image) (string, error) {
	folder, err := os.MkdirTemp(h.folder, "")
	if err != nil {
		return "", err
	}
	if err := h.restore(folder, content); err != nil {
		remove(folder)
		return "", fmt.Errorf("cannot write a data folder in %s: %w", h.folder, err)
	}
	return folder, nil
}

func (h *linux) restore(folder string, content image) error {
	dir, err := unix.Open(folder, unix.O_DIRECTORY|unix.O_NOFOLLOW|unix.O_CLOEXEC, 0)
	if err != nil {
		return err
	}
	defer closeAll(dir)
	// The folder belongs to this process meanwhile, so that nobody else can put a link there.
	if err := unix.Fchown(dir, os.Geteuid(), -1); err != nil {
		return err
	}
	missing := make(map[string]int, len(content))
	for i, f := range content {
		missing[f.name] = i
	}
	if err := removeChanged(folder, ".", content, missing); err != nil {
		return err
	}
	for i, f := range content {
		if _, isMissing := missing[f.name]; !isMissing {
			continue
		}
		if err := h.create(dir, f, i); err != nil {
			return err
		}
	}
	if h.user != nil {
		return unix.Fchown(dir, int(h.user.Uid), int(h.user.Gid))
	}
	return nil
}

// removeChanged removes all entries below a subfolder that differ from the image. It deletes the others from missing.
func removeChanged(folder, sub string, content image, missing map[string]int) (err error) {
	dir, err := os.Open(filepath.Join(folder, sub))
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, dir.Close()) }()
	entries, err := dir.Readdirnames(0)
	if err != nil {
		return err
	}
	for _, entry := range entries {
		var stat unix.Stat_t
		if err := unix.Fstatat(int(dir.Fd()), entry, &stat, unix.AT_SYMLINK_NOFOLLOW); err != nil {
			return err
		}
		name := path.Join(sub, entry)
		switch i, known := missing[name]; {
		case known && content[i].isFolder && stat.Mode&unix.S_IFMT == unix.S_IFDIR:
			delete(missing, name)
			err = removeChanged(folder, name, content, missing)
		case known && !content[i].isFolder && stat.Mode&unix.S_IFMT == unix.S_IFREG && stat.Mtim == stamp(i):
			delete(missing, name)
		default:
			err = os.RemoveAll(filepath.Join(folder, name))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// stamp returns the modification time of the file with an index.
func stamp(index int) unix.Timespec { return unix.NsecToTimespec(int64(index) * 1e9) }

func (h *linux) create(dir int, f file, index int) (err error) {
	if f.isFolder {
		err = unix.Mkdirat(dir, f.name, 0o700)
	} else if err = writeAt(dir, f); err == nil {
		err = unix.UtimesNanoAt(dir, f.name, []unix.Timespec{stamp(index), stamp(index)}, unix.AT_SYMLINK_NOFOLLOW)
	}
	if err != nil || h.user == nil {
		return err
	}
	return unix.Fchownat(dir, f.name, int(h.user.Uid), int(h.user.Gid), unix.AT_SYMLINK_NOFOLLOW)
}

func writeAt(dir int, f file) error {
	fd, err := unix.Openat(dir, f.name, unix.O_WRONLY|unix.O_CREAT|unix.O_EXCL|unix.O_CLOEXEC, 0o600)
	if err != nil {
		return err
	}
	defer closeAll(fd)
	for rest := f.content; len(rest) > 0; {
		n, err := unix.Write(fd, rest)
		if err != nil {
			return err
		}
		rest = rest[n:]
	}
	return nil
}
