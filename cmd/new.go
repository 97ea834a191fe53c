//go:build !js

package cmd

import (
	"errors"
	"fmt"
	"go/token"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/orrery-sim/orrery/internal/base/serve"
	"github.com/orrery-sim/orrery/internal/base/textfile"
	"github.com/orrery-sim/orrery/nodes/echo"
)

func (p program) newCommand() *cobra.Command {
	source, client := "", ""
	c := &cobra.Command{
		Use:   "new NAME | new COMPOSE-FILE | new --program PATH | new --client DIR",
		Short: "test a program you have, or create a system of your own",
		Long: `With --program, draft a scenario file for a program that you have: a Go main package, or a file in
WebAssembly. The program runs unchanged on simulated machines, and comments in the file mark guesses.
PATH can also be an import path with a version.

With --client, draft a program that carries out operations with the client library of a server.

With a Compose file or its folder, draft a scenario file that runs its Go services on PostgreSQL and Redis.

With a name, create a folder with a small system in Go: its code, scenarios, checks, mutants and tests.
In your own Go module, it also gets NAME/cmd: a command line that runs, shrinks and plays it.`,
		Example: p.examples(
			example{"new --program server", "write server.yaml for the package main in the folder server"},
			example{"new --program example.com/db@v1.2.3 --client client", "write db.yaml, and a client program in the folder client"},
			example{"new compose.yaml", "write a scenario for the services of this file"},
			example{"new lock", "create the folder lock"},
		),
		Args: func(c *cobra.Command, args []string) error {
			if source == "" && client == "" {
				return one("a name, or --program", "lock")(c, args)
			} else if len(args) > 0 {
				return fmt.Errorf("new takes a name or --program, not both: %s", args[0])
			}
			return nil
		},
		RunE: func(c *cobra.Command, args []string) error {
			if client != "" {
				return p.draftClient(c, source, client)
			}
			if source != "" {
				return p.draft(c, source)
			}
			name := args[0]
			if textfile.IsYAML(name) {
				return p.draft(c, name)
			}
			if text, err := p.draftProject(name); err != nil {
				return err
			} else if text != nil {
				return p.writeDraft(c, text)
			}
			if !isPackageName(name) {
				return fmt.Errorf("%q cannot be the name of a system: expected lower case letters and digits, and none of %s",
					name, strings.Join(reserved, ", "))
			}
			root, module := enclosingModule(workingFolder())
			if module == "" {
				return errors.New("new: there is no go.mod here\nhint: go mod init example.com/" + name)
			}
			inside, err := filepath.Rel(root, workingFolder())
			if err != nil {
				return err
			}
			pkg := path.Join(module, filepath.ToSlash(inside), name)
			if err := createSystem(name, pkg, module == ourModule); err != nil {
				return err
			}
			out := c.OutOrStdout()
			fmt.Fprintf(out, "created %s\nnext:\n", name)
			if module != ourModule {
				fmt.Fprintf(out, "  go mod tidy\n")
			}
			fmt.Fprintf(out, "  go test ./%s\n", name)
			if module != ourModule {
				fmt.Fprintf(out, "  go run ./%s/cmd run %[1]s/storm\n", name)
			}
			return nil
		},
	}
	c.Flags().StringVar(&source, "program", "", "`PATH` draft a scenario file for this Go main package or .wasm file")
	c.Flags().StringVar(&client, "client", "", "`DIR` draft a client program in this folder")
	return c
}

// draftClient writes a client program, and a scenario file unless source is "". On an error it leaves nothing.
func (p program) draftClient(c *cobra.Command, source, client string) error {
	if err := serve.Draft(client); err != nil {
		return err
	}
	if source != "" {
		if err := p.draft(c, source, client); err != nil {
			return errors.Join(err, os.RemoveAll(client))
		}
	}
	fmt.Fprintf(c.OutOrStdout(), "created %s: fill in the calls of the server's library\n", filepath.Join(client, "main.go"))
	return nil
}

// draft writes a scenario file for a program, and perhaps for its client.
func (p program) draft(c *cobra.Command, source string, client ...string) error {
	system, err := p.systems.System("program")
	if err != nil {
		return errors.New("this command line knows only systems of its own\nhint: go run " + ourModule + "/cmd/orrery new --program " + source)
	}
	text, err := system.Import(append([]string{source}, client...)...)
	if err == nil && text == nil {
		err = fmt.Errorf("%s is not a program: expected a folder with package main, a .wasm file, or a Compose file", source)
	}
	if err != nil {
		return err
	}
	return p.writeDraft(c, text)
}

// draftProject returns the draft for a folder with a Compose project, or nil.
func (p program) draftProject(folder string) ([]byte, error) {
	for _, system := range p.systems {
		if system.ImportCompose != nil {
			return system.ImportCompose(folder)
		}
	}
	return nil, nil
}

// writeDraft creates the file that has the name of the drafted scenario.
func (p program) writeDraft(c *cobra.Command, text []byte) error {
	first, _, _ := strings.Cut(string(text), "\n")
	name := strings.TrimPrefix(first, "scenario: ") + ".yaml"
	file, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644)
	if errors.Is(err, fs.ErrExist) {
		return fmt.Errorf("%s exists already", name)
	} else if err != nil {
		return err
	}
	if _, err := file.Write(text); err != nil {
		return errors.Join(err, file.Close())
	}
	fmt.Fprintf(c.OutOrStdout(), "created %s\nnext:\n  %[2]s run %[1]s\n  %[2]s sweep %[1]s\n", name, p.name)
	return file.Close()
}

const ourModule = "github.com/orrery-sim/orrery"

func workingFolder() string {
	dir, err := os.Getwd()
	if err != nil {
		return "."
	}
	return dir
}

// reserved are names that mean something to Go, or that files of the template have.
var reserved = []string{"echo", "doc", "system", "main", "cmd", "test", "internal", "vendor", "testdata"}

// isPackageName reports whether a system can have the name. With an underscore, go build
// could take a file for one of another platform.
func isPackageName(name string) bool {
	return token.IsIdentifier(name) && !slices.Contains(reserved, name) &&
		strings.Trim(name, "abcdefghijklmnopqrstuvwxyz0123456789") == ""
}

// commandLine is the program of a user's system.
const commandLine = `// Command cmd runs the scenarios of %[1]s: go run ./%[1]s/cmd list
package main

import (
	"github.com/orrery-sim/orrery/cmd"
	"github.com/orrery-sim/orrery/scenarios"

	"%[2]s"
)

func main() { cmd.Main(scenarios.Catalog{%[1]s.System}) }
`

// createSystem copies the source of echo under another name, and adds a command line unless
// the system is one of ours. On an error it leaves nothing.
func createSystem(name, pkg string, ours bool) error {
	if _, err := os.Stat(name); err == nil {
		return fmt.Errorf("%s exists already", name)
	}
	work, err := os.MkdirTemp(".", "."+name+".*")
	if err != nil {
		return err
	}
	defer os.RemoveAll(work)
	write := func(file, text string) error {
		to := filepath.Join(work, filepath.FromSlash(file))
		if err := os.MkdirAll(filepath.Dir(to), 0o755); err != nil {
			return err
		}
		return os.WriteFile(to, []byte(text), 0o644)
	}
	source := echo.System.Scenarios // with the Go files
	err = fs.WalkDir(source, ".", func(file string, d fs.DirEntry, err error) error {
		if err == nil && d.IsDir() && strings.HasPrefix(file, "scenarios/") { // the files of an earlier release
			return fs.SkipDir
		}
		if err != nil || d.IsDir() || file == "former.go" {
			return err
		}
		text, err := fs.ReadFile(source, file)
		if err != nil {
			return err
		}
		return write(strings.ReplaceAll(file, "echo", name), strings.ReplaceAll(string(text), "echo", name))
	})
	if err == nil && !ours {
		err = write("cmd/main.go", fmt.Sprintf(commandLine, name, pkg))
	}
	if err != nil {
		return err
	}
	if err := os.Chmod(work, 0o755); err != nil {
		return err
	}
	return os.Rename(work, name)
}
