package draft

import (
	"strings"
	"testing"

	"github.com/orrery-sim/orrery/internal/base/serve"
)

func TestServerWithClient(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := serve.Draft("client"); err != nil {
		t.Fatal(err)
	}
	text, err := Scenario("example.com/db/v2@v2.1.0", "client")
	for _, want := range []string{"scenario: db\n", "\nprogram: example.com/db/v2@v2.1.0\n", "\nclient:\n  program: ./client\n"} {
		if err != nil || !strings.Contains(string(text), want) {
			t.Errorf("the draft lacks %q: %v\n%s", want, err, text)
		}
	}
	if _, err := Scenario("example.com/db@latest"); err == nil || !strings.Contains(err.Error(), "not an exact version") {
		t.Errorf("a version that can change: %v", err)
	}
}
