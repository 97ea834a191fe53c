package wasm

import (
	"os"
	"path/filepath"
	"runtime"
	"testing"

	"github.com/tetratelabs/wazero"

	"github.com/orrery-sim/orrery/nodes/program/internal/cache"
)

// returning is a module whose function f returns a number below 64.
func returning(n byte) []byte {
	module := []byte(header + "\x01\x05\x01\x60\x00\x01\x7f" + "\x03\x02\x01\x00" + "\x07\x05\x01\x01f\x00\x00")
	return appendSection(module, sectionCode, []byte{1, 4, 0, opConst, n, opEnd})
}

func mustReturn(t *testing.T, m machineCode, want uint64) {
	t.Helper()
	instance, err := m.runtime.InstantiateModule(t.Context(), m.code, wazero.NewModuleConfig())
	if err != nil {
		t.Fatal(err)
	}
	if got, err := instance.ExportedFunction("f").Call(t.Context()); err != nil || got[0] != want {
		t.Errorf("f returns %v, %v, expected %d", got, err, want)
	}
}

func TestOutlineFindsOnlyItsOwnMachineCode(t *testing.T) {
	if runtime.GOARCH != "amd64" && runtime.GOARCH != "arm64" {
		t.Skip("wazero interprets programs here")
	}
	useEmptyCache(t)
	storeAndFind := func(n byte) {
		t.Helper()
		outline := outlineOf(returning(n), "the same digest")
		for range 2 { // a miss must store nothing
			if _, isStored := findMachineCode(outline); isStored {
				t.Fatalf("program %d is found before it was translated", n)
			}
		}
		made, err := makeMachineCode(returning(n), outline)
		if err != nil {
			t.Fatal(err)
		}
		mustReturn(t, made, uint64(n))
		found, isStored := findMachineCode(outline)
		if !isStored {
			t.Fatalf("program %d is not stored", n)
		}
		mustReturn(t, found, uint64(n))
	}
	storeAndFind(7)
	storeAndFind(8)
	dir, _ := cache.Programs.Find(entryOf(outlineOf(returning(7), "the same digest")))
	name, err := onlyFile(dir)
	if err != nil {
		t.Fatal(err)
	}
	code, err := os.ReadFile(filepath.Join(dir, name))
	if err != nil {
		t.Fatal(err)
	}
	const firstOffset = 11 // after the version of wazero, whose own checksum covers only the instructions
	code[firstOffset+int(code[6])]++
	for _, damaged := range []string{"", string(code[:40]), string(code)} {
		writeFile(t, filepath.Join(dir, name), damaged)
		storeAndFind(7)
	}
	if left, err := os.ReadDir(filepath.Dir(filepath.Dir(dir))); err != nil || len(left) != 2 {
		t.Errorf("the cache has %v: %v", left, err)
	}
}

// useEmptyCache gives a test its own cache. Windows cannot remove all of it, because the process holds some files.
func useEmptyCache(t *testing.T) {
	dir, err := os.MkdirTemp("", "cache")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	for _, name := range []string{"XDG_CACHE_HOME", "HOME", "LocalAppData"} {
		t.Setenv(name, dir)
	}
}

func TestInvalidProgramIsNotStored(t *testing.T) {
	useEmptyCache(t)
	invalid := returning(7)
	invalid[len(invalid)-3] = opConst64 // the wrong type
	outline := outlineOf(invalid, "")
	if _, err := makeMachineCode(invalid, outline); err == nil {
		t.Error("the program is translated")
	}
	if _, isStored := findMachineCode(outline); isStored {
		t.Error("the program is found")
	}
}
