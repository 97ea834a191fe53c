package incidents

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/orrery-sim/orrery/internal/result/identity"
)

func TestReplacesOnlyTheSameIncident(t *testing.T) {
	label := storedLabel{1, Label{Seed: 3}, identity.Identity{Hash: "a"}}
	for text, want := range map[string]string{
		`{"format":1,"seed":3,"identity":{"hash":"a"}}`: "",
		`{"format":1,"seed":3,"identity":{"hash":"b"}}`: "other code",
		`{"seed":3}`:                    "",
		`{"seed":3,"effect":{"bad":1}}`: "an earlier Orrery",
		`{"seed":"three","format":7}`:   "has format 7, and this Orrery reads up to format 1",
	} {
		dir := t.TempDir()
		if err := os.WriteFile(filepath.Join(dir, "label.json"), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if err := label.checkReplaces(dir); (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", text, err)
		}
	}
}
