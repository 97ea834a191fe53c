package podspec

import (
	"encoding"
	"fmt"
	"testing"
	"time"
)

type setting interface {
	encoding.TextUnmarshaler
	fmt.Stringer
}

func settings() map[string]setting {
	return map[string]setting{"probe": new(Probe), "scaling": new(Scaling), "cpu": new(CPU), "bytes": new(Bytes)}
}

func TestTexts(t *testing.T) {
	const refused = ""
	for _, c := range []struct{ kind, text, want string }{
		{"probe", "every 10s failures 3", "http"},
		{"probe", "tcp successes 2 after 120s timeout 3s", "tcp after 2m timeout 3s successes 2"},
		{"probe", "none", "none"},
		{"probe", "every", refused},
		{"probe", "every 0s", refused},
		{"probe", "failures 0", refused},
		{"probe", "", refused},
		{"scaling", "4 per 60s or 10% per 1m after 300s", "4 per 1m or 10% per 1m after 5m"},
		{"scaling", "1 per 15s and to 4", "1 per 15s and to 4"},
		{"scaling", "never", "never"},
		{"scaling", "1 per 1s and 2 per 1s or 3 per 1s", refused},
		{"scaling", "0 per 1m", refused},
		{"scaling", "1 per 1m after soon", refused},
		{"cpu", "0.07", "70m"},
		{"cpu", "1e-4", "1m"},
		{"cpu", "250m", "250m"},
		{"cpu", "-1", refused},
		{"cpu", "2Gi", refused},
		{"bytes", "1.5Gi", "1536Mi"},
		{"bytes", "129e6", "129M"},
		{"bytes", "1GB", refused},
	} {
		s, got := settings()[c.kind], refused
		if s.UnmarshalText([]byte(c.text)) == nil {
			got = s.String()
		}
		if got != c.want {
			t.Errorf("%s %q is read as %q, expected %q", c.kind, c.text, got, c.want)
		}
	}
}

// Whatever a setting accepts, it writes in a form that it reads in the same way.
func FuzzTexts(f *testing.F) {
	for _, text := range []string{"tcp after 1s", "4 per 1m or to 3 after 0s", "1.5Gi", "20m"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		for kind, s := range settings() {
			if s.UnmarshalText([]byte(text)) != nil {
				continue
			}
			const exact = 1 << 53 // as a float
			if b, ok := s.(*Bytes); ok && *b > exact {
				continue
			}
			again := settings()[kind]
			if err := again.UnmarshalText([]byte(s.String())); err != nil || again.String() != s.String() {
				t.Errorf("%s %q is written as %q, and that is read as %q: %v", kind, text, s, again, err)
			}
		}
	})
}

func TestTermination(t *testing.T) {
	const s = time.Second
	for in, want := range map[Termination][2]time.Duration{
		{0, 30 * s}: {0, 30 * s}, {5 * s, 30 * s}: {5 * s, 25 * s}, {60 * s, 30 * s}: {30 * s, 2 * s}, {5 * s, 0}: {0, 2 * s},
	} {
		if hook, grace := in.Times(); [2]time.Duration{hook, grace} != want {
			t.Errorf("%v: SIGTERM after %v, SIGKILL %v later; expected %v", in, hook, grace, want)
		}
	}
}
