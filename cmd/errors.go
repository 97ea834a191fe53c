//go:build !js

package cmd

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/orrery-sim/orrery/cmd/internal/examples"
	"github.com/orrery-sim/orrery/internal/base/suggest"
)

// noSubcommand explains an argument where a command was expected.
func (p program) noSubcommand(c *cobra.Command, args []string) error {
	if len(args) == 0 {
		return nil
	}
	if _, err := p.systems.System(args[0]); err == nil {
		return fmt.Errorf("%s is a system, not a command\nhint: orrery list %[1]s, or orrery explain %[1]s", args[0])
	}
	if _, err := p.systems.Load(args[0]); err == nil {
		return fmt.Errorf("%s is a scenario, not a command\nhint: orrery run %[1]s", args[0])
	}
	var names []string
	for _, sub := range c.Commands() {
		names = append(names, sub.Name())
	}
	return fmt.Errorf("unknown command %q%s\nhint: orrery --help lists the commands", args[0], suggest.Hint(args[0], names))
}

// one expects one argument.
func one(what, example string) cobra.PositionalArgs {
	return func(c *cobra.Command, args []string) error {
		switch len(args) {
		case 0:
			return fmt.Errorf("%s needs %s, such as %s\nhint: orrery %[1]s --help", c.Name(), what, example)
		case 1:
			return nil
		}
		return fmt.Errorf("%s takes %s, not %d: %s\nhint: orrery %[1]s --help", c.Name(), strings.Replace(what, "a ", "one ", 1), len(args), strings.Join(args, " "))
	}
}

// scenario expects the name of one scenario.
func (p program) scenario(c *cobra.Command, args []string) error {
	if len(args) == 2 {
		if _, err := p.systems.Load(args[0] + "/" + args[1]); err == nil {
			return fmt.Errorf("%s takes one scenario, did you mean %s/%s?", c.Name(), args[0], args[1])
		}
	}
	if len(args) > 1 {
		if text, err := p.systems.Import(args...); text != nil && err == nil {
			return fmt.Errorf("%s takes one file, or a folder with all files of an application\nhint: orrery import %s > app.yaml", c.Name(), strings.Join(args, " "))
		}
	}
	return one("a scenario", "raft/calm")(c, args)
}

// scenarios expects the names of one or more scenarios.
func (p program) scenarios(c *cobra.Command, args []string) error {
	if len(args) > 0 {
		if _, err := p.systems.System(args[0]); err != nil || len(args) != 2 {
			return nil
		}
	}
	return p.scenario(c, args)
}

// none expects no argument.
func none(c *cobra.Command, args []string) error {
	if len(args) == 0 {
		return nil
	}
	return fmt.Errorf("%s takes no argument: %s", c.Name(), args[0])
}

// flagError explains an unknown flag, or a value that a flag cannot have.
func flagError(c *cobra.Command, err error) error {
	var invalid *pflag.InvalidValueError
	var missing *pflag.ValueRequiredError
	var unknown *pflag.NotExistError
	switch {
	case errors.As(err, &invalid):
		f := invalid.GetFlag()
		return fmt.Errorf("--%s %s: expected %s", f.Name, invalid.GetValue(), expectedValue(f))
	case errors.As(err, &missing):
		return fmt.Errorf("--%s needs a value: %s", missing.GetFlag().Name, expectedValue(missing.GetFlag()))
	case !errors.As(err, &unknown):
		return err
	}
	var names []string
	c.Flags().VisitAll(func(f *pflag.Flag) { names = append(names, "--"+f.Name) })
	name := "--" + unknown.GetSpecifiedName()
	if unknown.GetSpecifiedShortnames() != "" {
		name = "-" + unknown.GetSpecifiedName()
	}
	return fmt.Errorf("unknown flag %s%s\nhint: %s --help", name, suggest.Hint(name, names), strings.TrimSpace("orrery "+subcommand(c)))
}

// subcommand is the name of a command, and nothing for the program itself.
func subcommand(c *cobra.Command) string {
	if !c.HasParent() {
		return ""
	}
	return c.Name()
}

// expectedValue says what a flag can be set to.
func expectedValue(f *pflag.Flag) string {
	switch f.Value.Type() {
	case "uint64", "count":
		return "a whole number, 0 or more"
	case "int":
		return "a whole number"
	case "duration":
		return "a duration such as 500ms or 5s"
	case "bool":
		return "true or false"
	}
	if value, _ := pflag.UnquoteUsage(f); value != "" {
		return value
	}
	return "a text"
}

// indented formats an error of several lines for printing after "orrery: ".
func indented(err error) string {
	return strings.ReplaceAll(err.Error()+nearestFile(err), "\n", "\n  ")
}

// nearestFile suggests another name for a file that does not exist.
func nearestFile(err error) string {
	var of *fs.PathError
	if !errors.As(err, &of) || !errors.Is(err, fs.ErrNotExist) {
		return ""
	}
	if examples.Has(of.Path) {
		return "\nhint: this is an example of the manual: orrery examples tour && cd tour"
	}
	entries, e := os.ReadDir(filepath.Dir(of.Path))
	if e != nil {
		return ""
	}
	var names []string
	for _, entry := range entries {
		if name := entry.Name(); !strings.HasPrefix(name, ".") {
			names = append(names, name)
		}
	}
	return suggest.Hint(filepath.Base(of.Path), names)
}
