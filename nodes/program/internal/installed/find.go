package installed

import (
	"bytes"
	"crypto/sha256"
	"debug/elf"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

// postgresPlaces are where the packages of Debian and Red Hat put PostgreSQL. The star is its major version.
var postgresPlaces = []string{"/usr/lib/postgresql/*/bin/postgres", "/usr/pgsql-*/bin/postgres"}

// find returns the path of a server. It prefers the version that is wanted, then PATH, then the newest.
func find(spec Spec) (string, error) {
	names := []string{"redis-server", "valkey-server"}
	if spec.Kind == Postgres {
		names = nil
		for _, place := range postgresPlaces {
			names = append(names, strings.Replace(place, "*", strconv.Itoa(majorOf(spec.Version)), 1))
		}
		names = append(names, "postgres")
		for _, place := range postgresPlaces {
			found, _ := filepath.Glob(strings.Replace(place, "*", "[1-9][0-9]", 1)) // the pattern is valid
			slices.Reverse(found)
			names = append(names, found...)
		}
	}
	for _, name := range names {
		switch path, err := exec.LookPath(name); {
		case err != nil:
		case spec.Kind == Postgres: // initdb is beside the file itself
			return filepath.EvalSymlinks(path)
		default: // the name of the link tells Redis what to be
			return path, nil
		}
	}
	return "", fmt.Errorf("%s is not installed\nhint: %s", spec.Kind, installHint(spec.Kind))
}

func installHint(kind Kind) string {
	program, debian := "postgres", "postgresql"
	if kind == Redis {
		program, debian = "redis-server", "redis-server"
	}
	return fmt.Sprintf("apt-get install %s, or put %s on PATH; its service need not run", debian, program)
}

// majorOf returns the first number of a version, or 0.
func majorOf(version string) int {
	first, _, _ := strings.Cut(version, ".")
	major, _ := strconv.Atoi(first)
	return major
}

// readBuild returns a digest of a server's program. It refuses one that would ignore the preloaded library, and so the sandbox.
func readBuild(program string) (string, error) {
	content, err := os.ReadFile(program)
	if err != nil {
		return "", err
	}
	info, err := os.Stat(program)
	if err != nil {
		return "", err
	}
	file, err := elf.NewFile(bytes.NewReader(content))
	dynamic := err == nil && slices.ContainsFunc(file.Progs, func(p *elf.Prog) bool { return p.Type == elf.PT_INTERP })
	if !dynamic || info.Mode()&(os.ModeSetuid|os.ModeSetgid) != 0 {
		return "", fmt.Errorf("%s cannot take turns with the simulation: it is a script, is linked statically, or changes its user\n"+
			"hint: install the package of your distribution", program)
	}
	return fmt.Sprintf("%x", sha256.Sum256(content)), nil
}

// readable returns the folders that a server may read: the system's libraries, time zones, and its own installation.
func readable(program string) []string {
	prefix := filepath.Dir(filepath.Dir(program))
	folders := []string{"/lib", "/lib64", "/usr/lib", "/usr/lib64", "/usr/share/zoneinfo", "/usr/share/postgresql", "/usr/share/pgsql"}
	for _, own := range []string{"lib", "share/postgresql", "share/extension", "share/timezone", "share/timezonesets",
		"share/tsearch_data", "share/zoneinfo"} {
		folders = append(folders, filepath.Join(prefix, own))
	}
	return append(folders, filepath.Dir(program))
}
