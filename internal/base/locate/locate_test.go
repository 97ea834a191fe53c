package locate

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
	"testing/fstest"

	"go.yaml.in/yaml/v3"
)

// tree makes a new folder with some files the current one.
func tree(t *testing.T, files map[string]string) {
	t.Helper()
	t.Chdir(t.TempDir())
	all := fstest.MapFS{}
	for name, text := range files {
		all[name] = &fstest.MapFile{Data: []byte(text)}
	}
	if err := os.CopyFS(".", all); err != nil {
		t.Fatal(err)
	}
}

var programs = map[string]string{
	"store/main.go":             "package main",
	"library.go":                "package library",
	"shop/main.go":              "package main",
	"shop/store/main.go":        "package main",
	"shop/api/main.go":          "package main",
	"shop/node.wasm":            "",
	"shop/testdata/fail/a.yaml": "",
	"shop/other/.git":           "",
	"saved/a.yaml":              "",
}

func TestProgram(t *testing.T) {
	tree(t, programs)
	for _, c := range []struct{ path, file, found, hidden string }{
		{"./store", "a.yaml", "./store", ""},
		{"./store", "saved/a.yaml", "./store", ""},
		{"./store", "shop/a.yaml", "./store", "shop/store"},
		{"./api", "shop/a.yaml", "shop/api", ""},
		{".", "shop/a.yaml", "shop", ""},
		{"node.wasm", "shop/a.yaml", "shop/node.wasm", ""},
		{"./api", "shop/testdata/fail/a.yaml", "shop/api", ""},
		{"./api", "shop/other/a.yaml", "./api", ""},
		{"./missing", "shop/a.yaml", "./missing", ""},
	} {
		found, hidden := Program(c.path, c.file)
		if filepath.ToSlash(found) != c.found || filepath.ToSlash(hidden) != c.hidden {
			t.Errorf("%+v: found %q, hidden %q", c, found, hidden)
		}
	}
}

func TestMoved(t *testing.T) {
	tree(t, programs)
	for _, c := range []struct{ path, from, to, want string }{
		{"./api", "shop/a.yaml", "shop/testdata/fail/b.yaml", "./api"},
		{"./api", "shop/a.yaml", "b.yaml", "./shop/api"},
		{"./api", "shop/a.yaml", "saved/b.yaml", "../shop/api"},
		{"./store", "a.yaml", "shop/b.yaml", "../store"},
	} {
		fields := []field{{&yaml.Node{Value: "program"}, &yaml.Node{Value: c.path}}}
		if got := Moved(fields, c.from, c.to)[0].Value.Value; got != c.want || fields[0].Value.Value != c.path {
			t.Errorf("%+v: the copy has %q, the original %q", c, got, fields[0].Value.Value)
		}
	}
}

func TestCandidates(t *testing.T) {
	const maker = `func build() *scenarios.System { return &scenarios.System{Name: "a"} };`
	for source, want := range map[string][]candidate{
		`var A, b = &scenarios.System{Name: "a"}, &scenarios.System{Name: name}`: {{"A", "a"}, {"b", ""}},
		`var A = func() *scenarios.System { return nil }()`:                      {{"A", ""}},
		`func main() { var a = &scenarios.System{Name: "a"} }`:                   nil,
		`var Check = &scenarios.Check{Name: "a"}`:                                nil,
		maker:                     {{"build()", "a"}},
		maker + `var A = build()`: {{"A", "a"}},
	} {
		tree(t, map[string]string{"a.go": "package a\n" + source})
		if got := (Package{GoFiles: []string{"a.go"}}).candidates(); !slices.Equal(got, want) {
			t.Errorf("%s: %v, expected %v", source, got, want)
		}
	}
}

func TestPackageAndFolder(t *testing.T) {
	tree(t, map[string]string{"go.mod": "", "other/go.mod": ""})
	for _, c := range []struct {
		pkg, dir         string
		hidden, inModule bool
	}{
		{"lock", ".", false, true},
		{"internal/lock", ".", false, true},
		{"internal/lock", "tests", false, true},
		{"shop/internal/lock", ".", true, true},
		{"lock", "other/tests", false, false},
	} {
		if p := (Package{Dir: c.pkg}); p.HiddenFrom(c.dir) != c.hidden || p.InModuleOf(c.dir) != c.inModule {
			t.Errorf("%+v: hidden %v, in the module %v", c, p.HiddenFrom(c.dir), p.InModuleOf(c.dir))
		}
	}
}

func TestMovedFindsAllPrograms(t *testing.T) {
	tree(t, programs)
	const text = "programs: {env: {program: ./api, upgrade: ./api, env: {program: ./api}}}\nclient: {program: ./api}\n"
	var file yaml.Node
	if err := yaml.Unmarshal([]byte(text), &file); err != nil {
		t.Fatal(err)
	}
	top := file.Content[0].Content
	moved := Moved([]field{{top[0], top[1]}, {top[2], top[3]}}, "shop/a.yaml", "b.yaml")
	top[1], top[3] = moved[0].Value, moved[1].Value
	const want = "programs: {env: {program: ./shop/api, upgrade: ./shop/api, env: {program: ./api}}}\nclient: {program: ./shop/api}\n"
	if got, err := yaml.Marshal(&file); string(got) != want {
		t.Errorf("the copy is\n%s%v", got, err)
	}
}

func TestMovedFindsComposeFiles(t *testing.T) {
	var file yaml.Node
	if err := yaml.Unmarshal([]byte("compose: [compose.yaml, ../test.env]\n"), &file); err != nil {
		t.Fatal(err)
	}
	top := file.Content[0].Content
	top[1] = Moved([]field{{top[0], top[1]}}, "shop/a.yaml", "testdata/b.yaml")[0].Value
	if got, err := yaml.Marshal(&file); string(got) != "compose: [../shop/compose.yaml, ../test.env]\n" {
		t.Errorf("the copy is\n%s%v", got, err)
	}
}
