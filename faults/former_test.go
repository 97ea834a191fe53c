package faults

import (
	"reflect"
	"testing"
	"time"
)

func TestFormerFieldsDescribeTheSameFault(t *testing.T) {
	lines := []string{"at 1s until no leader: (after leader crash n1 for 1s) then (pick pause n2 or (wipe n3 and isolate n1))"}
	for _, e := range Catalog {
		if lines = append(lines, e.Example); e.Form != e.Syntax {
			t.Errorf("%s has the form %q", e.Name, e.Form)
		}
	}
	for _, line := range lines {
		want := MustParse(line)
		what, err := ParseWhat(want.Step.String())
		if err != nil {
			t.Fatal(err)
		}
		f := Fault{When: want.When, What: what}
		f.Until = Wait{Time: want.Until.Time, That: want.Until.Condition}
		if f.String() != want.String() || what.String() != want.Step.String() || !reflect.DeepEqual(f.current(), want) {
			t.Errorf("%s, expected %s", f, want)
		}
	}
	if what, _ := ParseWhat("crash n1 for 1s"); what.(Timed).What.(Act).Verb != "crash" {
		t.Errorf("ParseWhat returns %#v", what)
	}
}

func TestFormerFieldsOverrideTheDefaultStorm(t *testing.T) {
	former, want := DefaultStorm, DefaultStorm
	former.Least, former.Most, former.Shortest, former.Longest = 2, 3, time.Second, time.Minute
	want.MinFaults, want.MaxFaults, want.MinDuration, want.MaxDuration = 2, 3, time.Second, time.Minute
	if former.String() != want.String() {
		t.Errorf("%v, expected %v", &former, &want)
	}
}
