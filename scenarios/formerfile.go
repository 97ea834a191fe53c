package scenarios

import (
	"cmp"
	"reflect"
	"strings"
)

// This file keeps command lines and programs working that rely on the servers, knobs or length that a built-in
// scenario had in an earlier release: see docs/project/upgrading.md.

// formerRelease names the folder with the earlier files of a system, and ends their names: raft/storm-0.2.
const formerRelease = "0.2"

// numbered returns the name of a scenario with the number of the release in place of its commit, which release 0.3 wrote.
func numbered(name string) string {
	if base, ok := strings.CutSuffix(name, "-35ea562"); ok {
		return base + "-" + formerRelease
	}
	return name
}

// builtInFile returns the path of a scenario in [System.Scenarios], and the name that the file must have inside.
func builtInFile(name string) (file, inside string) {
	if inside, ok := strings.CutSuffix(name, "-"+formerRelease); ok {
		return "scenarios/" + formerRelease + "/" + inside + ".yaml", inside
	}
	return "scenarios/" + name + ".yaml", name
}

// former returns the earlier file of a built-in scenario, with the changes that a program has made to s. It returns
// nil if there is no such file, or if s describes a single run.
func (s *Scenario) former() *Scenario {
	if s.File != "" || s.Seed != nil || s.drawn != nil {
		return nil
	}
	system := cmp.Or(s.describer, s.System)
	former, err := system.Scenario(s.Name + "-" + formerRelease)
	if err != nil {
		return nil
	}
	unchanged, err := system.Scenario(s.Name)
	if err != nil {
		return nil
	}
	knobs, described := former.Knobs, former.System
	for name, value := range s.Knobs { // order-free: into a map
		if value != unchanged.Knobs[name] {
			knobs[name] = value
		}
	}
	from, base, to := reflect.ValueOf(s).Elem(), reflect.ValueOf(unchanged).Elem(), reflect.ValueOf(former).Elem()
	for i := range to.NumField() {
		if to.Field(i).CanSet() && !reflect.DeepEqual(from.Field(i).Interface(), base.Field(i).Interface()) {
			to.Field(i).Set(from.Field(i))
		}
	}
	if s.describer != nil { // each reading makes a new system, so a difference is no change
		former.System = described
	}
	former.Knobs, former.drawn = knobs, []drawnValue{}
	return former
}
