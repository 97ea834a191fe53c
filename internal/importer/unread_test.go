package importer

import (
	"os"
	"reflect"
	"testing"

	"go.yaml.in/yaml/v3"
)

func TestUnread(t *testing.T) {
	type common struct{ Name string }
	var value struct {
		common `yaml:",inline"`
		Pull   noEffect `yaml:"pullPolicy"`
		Raw    yaml.Node
		List   []struct{ Port *struct{ Number int } }
		ByName map[string]struct{ Size int } `yaml:"byName"`
	}
	var n yaml.Node
	text := `name: a
pullPolicy: {any: thing}
raw: {any: thing}
list:
  - port: {number: 1, kind: tcp}
byName: {secret: {size: 1, colour: red}}
nothing: null
none: []
switch: {}
pullpolicy: x
`
	if err := yaml.Unmarshal([]byte(text), &n); err != nil {
		t.Fatal(err)
	}
	want := []unreadKey{{"list.port.kind", 5}, {"byName.colour", 6}, {"switch", 9}, {"pullpolicy", 10}}
	if got := unread(n.Content[0], reflect.TypeOf(&value), ""); !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, expected %v", got, want)
	}
}

func TestTextsAreLikeFiles(t *testing.T) {
	text, err := os.ReadFile("testdata/canary.yaml")
	if err != nil {
		t.Fatal(err)
	}
	want, err := Files("testdata/canary.yaml")
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"canary.yaml", "canary/deep/canary.yaml", "../canary.yaml"} {
		if got, err := Texts(nil, map[string][]byte{name: text}); err != nil || string(got) != string(want) {
			t.Errorf("%s: %v\n%s", name, err, got)
		}
	}
}
