package wasm

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"os"
	"path/filepath"
	"sync"

	"github.com/tetratelabs/wazero"
	"github.com/tetratelabs/wazero/experimental"

	"github.com/orrery-sim/orrery/internal/base/local"
	"github.com/orrery-sim/orrery/nodes/program/internal/cache"
)

// wazero decodes, validates and hashes all functions of a module before it looks into its cache. That would be half of a warm start, and
// machine code needs none of it. So the first start validates and translates the whole program, and stores the machine code under
// wazero's name for the program's outline. Later starts give wazero only the outline, and let it translate nothing.

// machineCode is a translated program, and the runtime in which it can start.
type machineCode struct {
	runtime wazero.Runtime
	code    wazero.CompiledModule
}

// outlineOf returns a prepared program in which each function only traps. A custom section identifies the real functions.
func outlineOf(prepared []byte, digest string) []byte {
	const name = "orrery"
	trap := []byte{3, 0, opUnreachable, opEnd} // the size, and no local variables
	out := []byte(header)
	for in := (decoder{b: prepared[len(header):]}); len(in.b) > 0; {
		id := in.byte()
		body := in.take(in.uint())
		if id == sectionCode {
			// The digest tells programs apart, and the checksum the ways to prepare one program.
			identity := fmt.Sprintf("%c%s%s %d %d", len(name), name, digest, len(body), crc32.ChecksumIEEE(body))
			out = appendSection(out, sectionCustom, []byte(identity))
			functions := min((&decoder{b: body}).uint(), len(body))
			body = append(binary.AppendUvarint(nil, uint64(functions)), bytes.Repeat(trap, functions)...)
		}
		out = appendSection(out, id, body)
	}
	return out
}

// compileIn translates a module, or finds its machine code in a folder. If that is "", nothing is stored.
func compileIn(ctx context.Context, dir string, module []byte) (machineCode, error) {
	config := wazero.NewRuntimeConfig().WithMemoryLimitPages(mostMemory >> 16).WithDebugInfoEnabled(false)
	if dir != "" {
		if files, err := wazero.NewCompilationCacheWithDir(dir); err == nil {
			config = config.WithCompilationCache(files)
		}
	}
	runtime := wazero.NewRuntimeWithConfig(context.Background(), config)
	code, err := runtime.CompileModule(ctx, module)
	if err != nil {
		return machineCode{}, errors.Join(err, runtime.Close(context.Background()))
	}
	return machineCode{runtime, code}, nil
}

// withoutTranslation returns a context in which a module that is not in the cache is an error. wazero looks into its cache first,
// and then its workers find that they are canceled.
func withoutTranslation() context.Context {
	ctx, cancel := context.WithCancel(experimental.WithCompilationWorkers(context.Background(), 2))
	cancel()
	return ctx
}

// refusesToTranslate reports whether [withoutTranslation] works. It does not with wazero's interpreter, which would run an outline.
var refusesToTranslate = sync.OnceValue(func() bool {
	const oneFunction = header + "\x01\x04\x01\x60\x00\x00" + "\x03\x02\x01\x00" + "\x0a\x04\x01\x02\x00\x0b"
	_, err := compileIn(withoutTranslation(), "", []byte(oneFunction))
	return errors.Is(err, context.Canceled)
})

// entryOf returns the name of the folder with the machine code of an outline. It need not be unique, because wazero names the file
// in it by a hash of the outline, and by its own version and the processor.
func entryOf(outline []byte) string {
	return fmt.Sprintf("machine-%x-%08x", len(outline), crc32.ChecksumIEEE(outline))
}

// findMachineCode reports false if the cache has no machine code for an outline, or only a damaged file.
func findMachineCode(outline []byte) (machineCode, bool) {
	entry := entryOf(outline)
	dir, ok := cache.Programs.Find(entry)
	if !ok || !refusesToTranslate() {
		return machineCode{}, false
	}
	m, err := compileIn(withoutTranslation(), dir, outline)
	if err != nil {
		cache.Programs.Discard(entry)
	}
	return m, err == nil
}

// makeMachineCode translates a program, and stores the result for [findMachineCode] if it can.
func makeMachineCode(prepared, outline []byte) (machineCode, error) {
	const mostThreads = 4
	ctx := experimental.WithCompilationWorkers(context.Background(), min(local.Cores(), mostThreads))
	// Other processes must never see the machine code of the outline itself.
	private, err := cache.Programs.Scratch()
	if err != nil {
		return compileIn(ctx, "", prepared)
	}
	defer private.Remove()
	whole, empty := filepath.Join(private.Dir, "whole"), filepath.Join(private.Dir, "outline")
	m, err := compileIn(ctx, whole, prepared)
	if err != nil {
		return m, err
	}
	if traps, err := compileIn(ctx, empty, outline); err == nil && traps.runtime.Close(ctx) == nil {
		// After an error, the next start translates again.
		_, _ = cache.Programs.Folder(entryOf(outline), func(dir string) error { return moveAs(whole, empty, dir) })
	}
	return m, nil
}

// moveAs moves the only file of the cache from into the cache to. It gets the name of the only file in the cache like.
func moveAs(from, like, to string) error {
	code, err := onlyFile(from)
	if err != nil {
		return err
	}
	name, err := onlyFile(like)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Join(to, filepath.Dir(name)), 0o700); err != nil {
		return err
	}
	return os.Rename(filepath.Join(from, code), filepath.Join(to, name))
}

// onlyFile returns the path of the file within a cache of wazero, which has a folder for each of its versions.
func onlyFile(dir string) (string, error) {
	names, err := fs.Glob(os.DirFS(dir), "*/*")
	if err != nil || len(names) != 1 {
		return "", errors.Join(err, fmt.Errorf("%d files in %s, expected one", len(names), dir))
	}
	return filepath.FromSlash(names[0]), nil
}
