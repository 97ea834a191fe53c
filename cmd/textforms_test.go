package cmd

import (
	"encoding/binary"
	"encoding/json"
	"os"
	"strings"
	"testing"
	"unicode/utf16"
)

const smallShop = `scenario: shop
users: {web.page: 5/s}
services:
  spare: &base {replicas: 2, page: [1ms]}
  web: {<<: *base}
run: 2s
`

func saveText(t *testing.T, name, text string) {
	t.Helper()
	if err := os.WriteFile(name, []byte(text), 0o666); err != nil {
		t.Fatal(err)
	}
}

// asPowerShell returns a text in UTF-16 with CRLF.
func asPowerShell(text string) string {
	var b []byte
	for _, unit := range utf16.Encode([]rune("\ufeff" + strings.ReplaceAll(text, "\n", "\r\n"))) {
		b = binary.LittleEndian.AppendUint16(b, unit)
	}
	return string(b)
}

func TestEveryReaderTakesEveryForm(t *testing.T) {
	t.Chdir(t.TempDir())
	saveText(t, "shop.yaml", smallShop)
	for _, c := range []struct{ command, file, text, want string }{
		{"run", "A.YAML", smallShop, "4 servers"},
		{"run shop.yaml --faults", "A.TXT", "at 1s for 10ms: crash web-1\n", "1 action hit"},
		{"run shop.yaml --faults", "A.JSON", `{"kind": "List", "items": [{"apiVersion": "chaos-mesh.org\/v1alpha1",
			"kind": "PodChaos", "metadata": {"name": "\ud83d\ude80"},
			"spec": {"action": "pod-kill", "mode": "one", "selector": {"labelSelectors": {"app": "web"}}}}]}`, "1 action hit"},
		{"import", "A.YML", "x-e: &e {URL: 'http://api:80'}\nservices:\n  api: {image: a}\n" +
			"  web: {image: w, environment: {<<: *e}}\n", "api.serve]"},
		{"import", "A.CONF", "server {\n location / { proxy_pass http://api; }\n}\n", "api.serve]"},
		{"alerts {} shop.yaml --seeds 1", "B.YML", "groups:\n- name: g\n  rules:\n  - &r {alert: Down, expr: &e up == 0}\n" +
			"  - {<<: *r, alert: Merged}\n  - {alert: Aliased, expr: *e}\n", "Aliased"},
		{"check", "A.EDN", "{:type :ok :value [[:w 1 1]]}\n{:type :ok :value [[:r 1 1]]}\n", "serializable: ok"},
		{"lesson --grade", "A.CSV", "name;lesson;first;second\n;;;\nLee, Ada;stale read;3;1;\n", "\nLee, Ada "},
	} {
		if !strings.Contains(c.command, "{}") {
			c.command += " {}"
		}
		for i, form := range []string{"\ufeff" + c.text, asPowerShell(c.text)} {
			saveText(t, c.file, form)
			_, out, errs := orrery(strings.Fields(strings.ReplaceAll(c.command, "{}", c.file))...)
			if !strings.Contains(out, c.want) {
				t.Errorf("%s, form %d, lacks %q:\n%s%s", c.file, i, c.want, out, errs)
			}
		}
	}
}

func TestFaultsThatTestNothing(t *testing.T) {
	t.Chdir(t.TempDir())
	saveText(t, "shop.yaml", smallShop+"kubernetes: {machines: 3}\n")
	for _, c := range []struct {
		faults, want string
		code         int
	}{
		{"at 1s for 1s: request abort web.pgae web", `did you mean "web.page"?`, failed},
		{"at 1s for 1s: reply abort pgae web", `did you mean "page"?`, failed},
		{"at 1s for 1s: crash spare", "nobody used spare-1, spare-2", 1},
		{"at 1s for 1s: load 3x", "1 action hit", 0},
		{"\n", "the file is empty", 1},
	} {
		saveText(t, "faults.txt", c.faults)
		code, out, errs := orrery("run", "shop.yaml", "--faults", "faults.txt", "--strict")
		if code != c.code || !strings.Contains(out+errs, c.want) {
			t.Errorf("%q: exit code %d:\n%s%s", c.faults, code, out, errs)
		}
	}
}

func TestEscapedNotesAndJSON(t *testing.T) {
	t.Chdir(t.TempDir())
	saveText(t, "h.log", "0 :invoke :write 1\n0 :ok :write 1\n")
	if _, _, errs := orrery("check", "h.log", "--picture", "\x1b.html"); !strings.Contains(errs, `\u001b.html`) {
		t.Errorf("%q", errs)
	}
	saveText(t, "shop.yaml", smallShop+`shows: "a\x7f"`)
	if _, out, _ := orrery("run", "shop.yaml", "--json"); !json.Valid([]byte(out)) || !strings.Contains(out, `a\u007f`) {
		t.Error(out)
	}
}
