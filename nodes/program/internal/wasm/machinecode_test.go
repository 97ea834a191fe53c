package wasm

import (
	"os"
	"path/filepath"
	"runtime"
	"testing"

	"github.com/tetratelabs/wazero"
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
	cache := filepath.Join(t.TempDir(), "machine")
	storeAndFind := func(n byte) {
		t.Helper()
		outline := outlineOf(returning(n), "the same digest")
		for range 2 { // a miss must store nothing
			if _, isStored := findMachineCode(cache, outline); isStored {
				t.Fatalf("program %d is found before it was translated", n)
			}
		}
		made, err := makeMachineCode(cache, returning(n), outline)
		if err != nil {
			t.Fatal(err)
		}
		mustReturn(t, made, uint64(n))
		found, isStored := findMachineCode(cache, outline)
		if !isStored {
			t.Fatalf("program %d is not stored", n)
		}
		mustReturn(t, found, uint64(n))
	}
	storeAndFind(7)
	name, err := onlyFile(cache)
	if err != nil {
		t.Fatal(err)
	}
	storeAndFind(8)
	if err := os.Truncate(filepath.Join(cache, name), 40); err != nil {
		t.Fatal(err)
	}
	storeAndFind(7)
	if left, err := os.ReadDir(filepath.Dir(cache)); err != nil || len(left) != 1 {
		t.Errorf("beside the cache are %v: %v", left, err)
	}
}

func TestInvalidProgramIsNotStored(t *testing.T) {
	cache, invalid := filepath.Join(t.TempDir(), "machine"), returning(7)
	invalid[len(invalid)-3] = opConst64 // the wrong type
	outline := outlineOf(invalid, "")
	if _, err := makeMachineCode(cache, invalid, outline); err == nil {
		t.Error("the program is translated")
	}
	if _, isStored := findMachineCode(cache, outline); isStored {
		t.Error("the program is found")
	}
}
