package examples

import (
	"archive/zip"
	"bytes"
	"errors"
	"flag"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

var update = flag.Bool("update", false, "write the archive again")

// examplesIn returns the example files below the folder docs of a tree.
func examplesIn(t *testing.T, root string) fstest.MapFS {
	t.Helper()
	endings := strings.Fields(".conf .csv .edn .go .json .jsonl .mod .sql .sum .txt .yaml .yml")
	tree, found := os.DirFS(root), fstest.MapFS{}
	err := fs.WalkDir(tree, "docs", func(name string, _ fs.DirEntry, err error) error {
		if err != nil || !slices.Contains(endings, path.Ext(name)) && path.Base(name) != "Dockerfile" {
			return err
		}
		text, err := fs.ReadFile(tree, name)
		found[name] = &fstest.MapFile{Data: text, Mode: 0o644}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return found
}

func TestExamplesAreThoseOfTheManual(t *testing.T) {
	want := examplesIn(t, "../../..")
	if *update {
		var packed bytes.Buffer
		w := zip.NewWriter(&packed)
		if err := errors.Join(w.AddFS(want), w.Close()); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile("examples.zip", packed.Bytes(), 0o644); err != nil {
			t.Fatal(err)
		}
		archive = packed.String()
	}
	dir := t.TempDir()
	if err := Write(dir); err != nil {
		t.Fatal(err)
	}
	const hint = "hint: go test ./cmd/internal/examples -update"
	got := examplesIn(t, dir)
	for name, file := range want {
		if got[name] == nil || !bytes.Equal(got[name].Data, file.Data) {
			t.Errorf("%s differs from the archive\n%s", name, hint)
		}
	}
	if len(got) != len(want) {
		t.Errorf("the archive has %d files, and docs has %d\n%s", len(got), len(want), hint)
	}
	if err := Write(dir); err == nil || !strings.Contains(err.Error(), "is not empty") {
		t.Errorf("a second time: %v", err)
	}
	if !Has("./docs/kv/kv.yaml") || Has("docs/kv/mine.yaml") {
		t.Error("Has does not tell examples from other files")
	}
}
