package toolchain

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestFlagsNote(t *testing.T) {
	plain, vendored := t.TempDir(), t.TempDir()
	if err := os.Mkdir(filepath.Join(vendored, "vendor"), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(vendored, "vendor", "modules.txt"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ flags, dir, want string }{
		{"-trimpath -buildvcs=false -ldflags=-s -tags= -race=false", plain, ""},
		{"-tags=a --tags=b", plain, "without -tags from"},
		{"-ldflags=-X=main.key=hidden", plain, "without -ldflags from"},
		{"'-ldflags=-s -X main.key=hidden'", plain, "without -ldflags from"},
		{"-overlay=a.json -modfile=b.mod -toolexec=c -race", plain, "-overlay, -modfile, -toolexec, -race"},
		{"-mod=mod", plain, ""},
		{"-mod=vendor", vendored, ""},
		{"-mod=mod", filepath.Join(vendored, "cmd", "server"), "without -mod from"},
	} {
		t.Setenv("GOFLAGS", c.flags)
		got := FlagsNote(c.dir)
		if !strings.Contains(got, c.want) || (got == "") != (c.want == "") || strings.Contains(got, "hidden") {
			t.Errorf("GOFLAGS=%s gives the note %q, expected one with %q", c.flags, got, c.want)
		}
	}
}
