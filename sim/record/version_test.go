package record

import (
	"runtime/debug"
	"testing"
)

func TestVersion(t *testing.T) {
	of := func(path, version string, replace *debug.Module) *debug.Module {
		return &debug.Module{Path: path, Version: version, Replace: replace}
	}
	other := of("example.com/shop", "v1.2.3", nil)
	for want, info := range map[string]*debug.BuildInfo{
		"0.3":                      {Main: *other, Deps: []*debug.Module{of("example.com/a", "v9.0.0", nil), of(module, "v0.3.0", nil)}},
		"0.4":                      {Main: *of(module, "v0.4.0", nil)},
		"v0.0.0-2026-abcdef+dirty": {Main: *of(module, "v0.0.0-2026-abcdef+dirty", nil)},
		"v0.5.0-fork":              {Main: *other, Deps: []*debug.Module{of(module, "v0.3.0", of("example.com/fork", "v0.5.0-fork", nil))}},
	} {
		if got := versionIn(info); got != want {
			t.Errorf("the version is %s, expected %s", got, want)
		}
	}
	for _, info := range []*debug.BuildInfo{
		nil, {}, {Main: *of(module, "(devel)", nil)},
		{Main: *other, Deps: []*debug.Module{of(module, "v0.3.0", of("../orrery", "", nil))}},
	} {
		if got := versionIn(info); got != "0.4-dev" {
			t.Errorf("the version is %s, expected 0.4-dev", got)
		}
	}
	if got := stamped("orrery run x", "0.3"); got != "orrery run x  # Orrery 0.3" {
		t.Errorf("stamped: %s", got)
	}
	if got := Stamped("orrery run x"); got != "orrery run x" {
		t.Errorf("a development build adds its version: %s", got)
	}
}
