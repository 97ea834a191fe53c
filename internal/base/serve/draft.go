// Package serve drafts client programs. A draft carries its own copy of package loop, so the user's go.mod does not change.
package serve

import (
	_ "embed"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

var (
	//go:embed loop/serve.go
	loop string
	//go:embed main.go.txt
	main string
)

// Draft creates a folder with the files main.go and serve.go.
func Draft(folder string) error {
	if _, err := os.Stat(folder); err == nil {
		return fmt.Errorf("%s exists already", folder)
	}
	_, body, _ := strings.Cut(loop, "package loop\n")
	if err := os.MkdirAll(folder, 0o755); err != nil {
		return err
	}
	const head = "// This file is the main loop of the client. It needs no changes.\n\npackage main\n"
	return errors.Join(
		os.WriteFile(filepath.Join(folder, "main.go"), []byte(main), 0o644),
		os.WriteFile(filepath.Join(folder, "serve.go"), []byte(head+body), 0o644),
	)
}
