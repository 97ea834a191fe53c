package deploy

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"go.yaml.in/yaml/v3"
	"pgregory.net/rapid"

	_ "github.com/orrery-sim/orrery/internal/dev/steady"
	_ "github.com/orrery-sim/orrery/nodes/systest" // for its flag -systest.seeds
	"github.com/orrery-sim/orrery/scenarios"
)

// read returns the deployment of a text, its fields after the reading, and all errors.
func read(file, text string) (*Deployment, *yaml.Node, string) {
	var document yaml.Node
	if err := yaml.Unmarshal([]byte(text), &document); err != nil || len(document.Content) == 0 {
		return nil, nil, "no YAML"
	}
	r, top := &Reader{File: file}, document.Content[0]
	d, s := r.Deployment(r.Fields(top, "a scenario", FieldNames...), top), &scenarios.System{}
	d.Extend(s)
	r.CheckPlaceholders(d, s)
	var problems []string
	for _, e := range r.Errors {
		problems = append(problems, e.Text)
	}
	return d, top, strings.Join(problems, "\n")
}

var mistakes = []struct{ text, want string }{
	{"program: example.com/db@latest", `"latest" is not an exact version`},
	{"program: example.com/db@v1.0.0\nenv: {version: a}", "version is already the knob"},
	{"program: x\nprograms: {a: {program: y}}", "program: with the field programs, each kind has this field"},
	{"programs: {}", "programs: expected a mapping"},
	{"programs: {a: {}}", `field "program" is missing`},
	{"programs: {a: {program: x, arg: []}}", `unknown field of a program "arg", did you mean "args"?`},
	{"programs: {all: {program: x}}", `"all" cannot be a name in faults`},
	{"programs: {c: {program: x, replicas: 2}}", "the name c1 is already taken"},
	{"programs: {a: {program: x, replicas: 2}, a1: {program: x}}", "the name a1 is already taken"},
	{"programs: {a: {program: x, replicas: [1, 3]}}", "replicas: expected one number"},
	{"programs: {api: {program: x}}\nfront: apo", `front: expected kinds of the field programs, did you mean "api"?`},
	{"programs: {api: {program: x}}\nroles: {api: a}", "api is already the name of a kind"},
	{"program: x\nargs: [\"{all db:1}\"]", `{all db:1}: the field programs has no kind "db"`},
	{"program: x\nargs: [\"{each: {nam}}\"]", "there is no placeholder {nam}"},
	{"program: x\nenv: {SYNC: a}\nfiles: {a: {text: \"{knob:SYNK}\"}}", `no field env has this variable, did you mean "SYNC"?`},
	{"program: x\nmemory: 512", "memory: expected a size from 16MiB to 2GiB"},
	{"program: x\ndisk: 999999999GiB", "disk: expected a size from 64KiB to 64GiB"},
	{"program: x\ndate: tomorrow", "date: expected a day or a time"},
	{"program: x\nbuild-tags: [a -x]", "build-tags: expected a word"},
	{"program: x\nhosts: [a b]", "hosts: expected a name"},
	{"program: x\nroles: {leader: {from: a}}", "roles: expected a part of a line, or two"},
	{"program: x\nfiles: {a: missing}", "there is no file missing beside this file"},
	{"program: x\nfiles: {a: {text: a}, a/b: {text: b}}", "/a is in the way of /a/b"},
	{"program: x\nfiles: {/etc/hosts: {text: a}}", "the field hosts adds names"},
	{"program: x\nfiles: {a: {base64: '?'}}", "illegal base64"},
}

func TestMistakes(t *testing.T) {
	for _, c := range mistakes {
		if _, _, problems := read("x.yaml", c.text); !strings.Contains(problems, c.want) {
			t.Errorf("%s\nthe errors are\n%s\nwant\n%s", c.text, problems, c.want)
		}
	}
}

func FuzzRead(f *testing.F) {
	for _, c := range mistakes {
		f.Add(c.text)
	}
	file := filepath.Join(f.TempDir(), "x.yaml")
	f.Fuzz(func(t *testing.T, text string) {
		if d, _, problems := read(file, text); problems == "" && (len(d.Kinds) == 0 || d.Kinds[0].Program == nil) {
			t.Error("there is no program and no error")
		}
	})
}

func TestSources(t *testing.T) {
	d, _, problems := read("x.yaml", "program: example.com/db/v2/cmd/db@v2.1.0\nupgrade: v2.2.0-rc.1\nmemory: 1GB")
	k := d.Kinds[0]
	if problems != "" || k.Upgrade.Path != "example.com/db/v2/cmd/db" || k.Memory != 1e9 {
		t.Errorf("%+v: %s", k, problems)
	}
	if knobs := k.Knobs(); knobs[0].Name+" "+knobs[0].Default+" "+knobs[1].Name+" "+knobs[1].Default != "version v2.1.0 upgrade v2.2.0-rc.1" {
		t.Errorf("the knobs are %+v", knobs)
	}
}

func TestExpand(t *testing.T) {
	s := scope{name: "b", servers: []string{"a", "b", "c"}, knobs: scenarios.Values{"K": "{name}{knob:K}"}}
	got := s.expand("{name} {number} {name:80} {others} {all:80} {x} {each: {name}=http://{name:1}} {knob:K} { a: 1 }")
	if want := "b 2 b:80 a,c a:80,b:80,c:80 {x} a=http://a:1,b=http://b:1,c=http://c:1 b { a: 1 }"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestFilesComeOnlyFromTheFolderOrModule(t *testing.T) {
	top := t.TempDir()
	files := fstest.MapFS{"module/large": {Data: make([]byte, mostCopied+1)}}
	for _, name := range []string{"outside", "plain/a", "module/go.mod", "module/a", "module/tests/b"} {
		files[name] = &fstest.MapFile{Data: []byte(name)}
	}
	if err := os.CopyFS(top, files); err != nil {
		t.Fatal(err)
	}
	if err := os.Symlink(filepath.Join("..", "outside"), filepath.Join(top, "plain", "link")); err != nil {
		t.Skip(err)
	}
	for _, c := range []struct{ folder, path, content, problem string }{
		{"plain", "./a", "plain/a", ""},
		{"module/tests", "../a", "module/a", ""},
		{"module/tests", ".", "module/tests/b", ""},
		{"plain", "../outside", "", "not a relative path into the folder"},
		{"plain", filepath.Join(top, "outside"), "", "not a relative path into the folder"},
		{"module/tests", "../../outside", "", "not a relative path into the folder"},
		{"plain", "link", "", "cannot copy link"},
		{"plain", ".", "", "cannot copy ."},
		{"module", "large", "", "may have 2MiB in all"},
	} {
		d, _, problems := read(filepath.Join(top, c.folder, "x.yaml"), "program: x\nfiles: {/to: "+c.path+"}")
		content := ""
		for _, f := range d.Kinds[0].Files {
			content += f.Content
		}
		if content != c.content || (problems == "") != (c.problem == "") || !strings.Contains(problems, c.problem) {
			t.Errorf("%+v: the content is %q, the errors are %q", c, content, problems)
		}
	}
}

// A saved run has the exact bytes of each file, and needs the file no longer.
func TestSavedFilesKeepTheirBytes(t *testing.T) {
	dir := t.TempDir()
	parts := []string{"a", " ", "\n", "\t", "\r\n", "#", ": ", "true", "1", "\ufeff", "\xff", "\x00", "ä", "\u2028", "{name}", "-", "'"}
	rapid.Check(t, func(t *rapid.T) {
		content := strings.Join(rapid.SliceOfN(rapid.SampledFrom(parts), 0, 8).Draw(t, "content"), "")
		if err := os.WriteFile(filepath.Join(dir, "conf"), []byte(content), 0o644); err != nil {
			t.Fatal(err)
		}
		first, fields, _ := read(filepath.Join(dir, "x.yaml"), "program: x\nfiles: {/conf: conf}")
		saved, err := yaml.Marshal(fields)
		if err != nil {
			t.Fatal(err)
		}
		second, _, problems := read("elsewhere/x.yaml", string(saved))
		if problems != "" || first.Kinds[0].Files[0].Content != content || !slices.Equal(first.Kinds[0].Files, second.Kinds[0].Files) {
			t.Fatalf("%s\nwas saved for %q: %s", saved, content, problems)
		}
	})
}
