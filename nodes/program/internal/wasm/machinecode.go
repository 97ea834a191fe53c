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

// compileIn translates a module, or finds its machine code in the folder cache. If cache is "", nothing is stored.
func compileIn(ctx context.Context, cache string, module []byte) (machineCode, error) {
	config := wazero.NewRuntimeConfig().WithMemoryLimitPages(mostMemory >> 16).WithDebugInfoEnabled(false)
	if cache != "" {
		if files, err := wazero.NewCompilationCacheWithDir(cache); err == nil {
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

// findMachineCode reports false if the folder cache has no machine code for an outline, or only a damaged file.
func findMachineCode(cache string, outline []byte) (machineCode, bool) {
	if cache == "" || !refusesToTranslate() {
		return machineCode{}, false
	}
	m, err := compileIn(withoutTranslation(), cache, outline)
	return m, err == nil
}

// makeMachineCode translates a program, and stores the result for [findMachineCode] if it can.
func makeMachineCode(cache string, prepared, outline []byte) (machineCode, error) {
	const mostThreads = 4
	ctx := experimental.WithCompilationWorkers(context.Background(), min(local.Cores(), mostThreads))
	if cache == "" {
		return compileIn(ctx, "", prepared)
	}
	// Other processes must never see the machine code of the outline itself.
	private, err := os.MkdirTemp(filepath.Dir(cache), "new")
	if err != nil {
		return compileIn(ctx, "", prepared)
	}
	defer func() { _ = os.RemoveAll(private) }() // a leftover does no harm
	whole, empty := filepath.Join(private, "whole"), filepath.Join(private, "outline")
	m, err := compileIn(ctx, whole, prepared)
	if err != nil {
		return m, err
	}
	if traps, err := compileIn(ctx, empty, outline); err == nil && traps.runtime.Close(ctx) == nil {
		_ = moveAs(whole, empty, cache) // the next start translates again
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
func onlyFile(cache string) (string, error) {
	names, err := fs.Glob(os.DirFS(cache), "*/*")
	if err != nil || len(names) != 1 {
		return "", errors.Join(err, fmt.Errorf("%d files in %s, expected one", len(names), cache))
	}
	return filepath.FromSlash(names[0]), nil
}
