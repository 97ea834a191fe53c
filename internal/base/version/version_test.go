package version

import "testing"

func TestVersions(t *testing.T) {
	for _, c := range []struct{ module, stored, built string }{
		{"v0.4.0", "0.4", "0.4"},
		{"v0.4.10", "0.4.10", "0.4.10"},
		{"v0.4.0+dirty", "0.4+dirty", "0.4+dirty"},
		{"v0.5.0-fork", "v0.5.0-fork", "v0.5.0-fork"},
		{"(devel)", "(devel)", "0.4-dev"},
		{"v0.0.0-20261224125620-35ea56257719", "0.2", "0.4-dev+35ea56257719"},
		{"v0.0.0-20261226044917-8471c957c97d+dirty", "0.3+dirty", "0.4-dev+8471c957c97d.dirty"},
		{"v0.3.1-0.20261227000000-0123456789ab", "v0.3.1-0.20261227000000-0123456789ab", "0.4-dev+0123456789ab"},
	} {
		if stored, built := Numbered(c.module), OfBuild(c.module); stored != c.stored || built != c.built {
			t.Errorf("%s is %s in a file and %s in a build, expected %s and %s", c.module, stored, built, c.stored, c.built)
		}
	}
}
