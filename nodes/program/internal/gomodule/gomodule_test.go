package gomodule

import (
	"archive/zip"
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	_ "github.com/orrery-sim/orrery/nodes/systest" // for its flag -systest.seeds
)

// publish returns a module proxy in a folder, with modules by their paths and versions.
func publish(t *testing.T, modules map[string]map[string]string) string {
	t.Helper()
	proxy := fstest.MapFS{}
	for name, files := range modules {
		module, version, _ := strings.Cut(name, "@")
		var archive bytes.Buffer
		contents := fstest.MapFS{}
		for file, text := range files {
			contents[name+"/"+file] = &fstest.MapFile{Data: []byte(text)}
		}
		w := zip.NewWriter(&archive)
		for file, f := range contents {
			out, err := w.Create(file)
			if err == nil {
				_, err = out.Write(f.Data)
			}
			if err != nil {
				t.Fatal(err)
			}
		}
		if err := w.Close(); err != nil {
			t.Fatal(err)
		}
		base := module + "/@v/" + version
		proxy[base+".zip"] = &fstest.MapFile{Data: archive.Bytes()}
		proxy[base+".mod"] = &fstest.MapFile{Data: []byte(files["go.mod"])}
		proxy[base+".info"] = &fstest.MapFile{Data: []byte(`{"Version": "` + version + `"}`)}
	}
	dir := t.TempDir()
	if err := os.CopyFS(dir, proxy); err != nil {
		t.Fatal(err)
	}
	return "file:///" + strings.TrimPrefix(filepath.ToSlash(dir), "/")
}

func TestFolderHonoursReplaceLines(t *testing.T) {
	library := func(module string) map[string]string {
		return map[string]string{"go.mod": "module " + module + "\n", "a.go": "package a\n"}
	}
	t.Setenv("GOPROXY", publish(t, map[string]map[string]string{
		"example.com/fork@v1.0.1":   library("example.com/broken"),
		"example.com/db/api@v1.2.0": library("example.com/db/api"),
		"example.com/db@v1.2.0": {
			"go.mod": "module example.com/db\ngo 1.21\ntoolchain go1.21.1\n" +
				"require (\nexample.com/broken v1.0.0\nexample.com/db/api v0.0.0\n)\n" +
				"replace example.com/broken => example.com/fork v1.0.1\nreplace example.com/db/api => ./api\n",
			"cmd/db/main.go": "package main\nimport (\n_ \"example.com/broken\"\n_ \"example.com/db/api\"\n)\nfunc main() {}\n",
		},
	}))
	for _, name := range []string{"XDG_CACHE_HOME", "HOME", "LocalAppData", "GOMODCACHE"} {
		t.Setenv(name, t.TempDir())
	}
	t.Setenv("GOFLAGS", "-modcacherw")
	t.Setenv("GONOSUMDB", "example.com")
	folder, err := Folder("example.com/db/cmd/db", "v1.2.0")
	if err != nil {
		t.Fatal(err)
	}
	out, err := goCommand(folder, "list", "-m", "all")
	want := "example.com/db\nexample.com/broken v1.0.0 => example.com/fork v1.0.1\nexample.com/db/api v1.2.0\n"
	if err != nil || string(out) != want {
		t.Errorf("the modules are\n%swant\n%s%v", out, want, err)
	}
	for _, c := range []struct{ pkg, version, want string }{
		{"example.com/db/cmd/db", "v1.3.0", "cannot download example.com/db/cmd/db@v1.3.0"},
		{"example.com/db/cmd/bd", "v1.2.0", "module example.com/db@v1.2.0 has no package example.com/db/cmd/bd"},
		{"example.com/db/cmd/db", "master", "not an exact version"},
		{"example.com/db/../..", "v1.2.0", "not an import path"},
	} {
		if _, err := Folder(c.pkg, c.version); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%+v: %v", c, err)
		}
	}
	t.Setenv("GOPROXY", "off")
	if again, err := Folder("example.com/db/cmd/db", "v1.2.0"); again != folder || err != nil {
		t.Errorf("without the proxy, the folder is %s: %v", again, err)
	}
}
