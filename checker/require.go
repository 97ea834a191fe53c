package checker

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/orrery-sim/orrery/internal/base/escape"
)

// T is the part of [testing.TB] that Require uses.
type T interface {
	Helper()
	Name() string
	Fatalf(format string, args ...any)
}

// Require fails the test unless the check returns OK. An unknown verdict also fails the test. The
// failure message names the offending operation. Require saves the history in testdata/histories
// under the name of the test, and for a violation also an interactive picture. Otherwise it logs
// the [Result.Evidence], if t has the method Logf.
//
//	checker.Require(t, rec.History(), checker.Linearizable{Model: checker.Register})
func Require(t T, h History, check Check) {
	t.Helper()
	r := check.Check(h, Limits{})
	if r.Verdict == OK {
		if log, ok := t.(interface{ Logf(string, ...any) }); ok && r.Evidence != "" {
			if r.Chances == 0 {
				r.Verdict = NotTested
			}
			log.Logf("%s: %s", r.title(), r.Evidence)
		}
		return
	}
	const width = 100
	t.Fatalf("%s%s", escape.Text(r.Report(width)), saveFailure(t.Name(), h, r))
}

// saveFailure saves the files of a failure and returns a text with their paths.
func saveFailure(test string, h History, r Result) string {
	name := strings.Map(func(c rune) rune {
		if strings.ContainsRune(`/\:*?"<>| `, c) || isControl(c) {
			return '_'
		}
		return c
	}, test)
	path := filepath.Join("testdata", "histories", name)
	err := os.MkdirAll(filepath.Dir(path), 0o777)
	if err == nil {
		err = saveFile(path+".jsonl", func(w io.Writer) error { return WriteJSONL(w, h) })
	}
	if err != nil {
		return fmt.Sprintf("the history could not be saved: %v\n", err)
	}
	text := "history: " + path + ".jsonl\n"
	if r.Violation == nil {
		return text
	}
	if err := saveFile(path+".html", r.Violation.WriteHTML); err != nil {
		return text + fmt.Sprintf("the picture could not be saved: %v\n", err)
	}
	return text + "picture: " + path + ".html\n"
}

func saveFile(path string, write func(io.Writer) error) error {
	f, err := os.Create(path)
	if err != nil {
		return err
	}
	if err := write(f); err != nil {
		f.Close()
		return err
	}
	return f.Close()
}
