package checker

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// isolationCase is a history from the tests of another checker, with the verdict that its authors
// expect.
type isolationCase struct {
	From, ID, Test string
	Ask            json.RawMessage
	Valid          any
	History        []map[string]any
	Strongest      string
	Expect         map[string]bool
	Sessions       [][]struct {
		Committed bool
		Ops       [][]any
	}
}

// disagreements lists the cases in which our verdict differs, with the reason. The page
// docs/project/accuracy.md has the same reasons.
var disagreements = map[string]string{
	"elle-list-append-016": "Elle says unknown if there are no dependencies",
	"elle-list-append-018": "Elle says unknown if there are no dependencies",
	"elle-list-append-045": "Elle says unknown if there are no dependencies",
	"dbcop-006":            "dbcop accepts a history without transactions",
}

// TestIsolationCases compares our verdicts with those of Elle, AWDIT and dbcop, and the numbers with
// those in the chapter. It reads the cases from JSON lines with the fields of isolationCase.
func TestIsolationCases(t *testing.T) {
	const name, chapter = "ORRERY_ISOLATION_CASES", "../docs/project/accuracy.md"
	text, err := os.ReadFile(chapter)
	if err != nil {
		t.Fatal(err)
	}
	for id, why := range disagreements {
		if !strings.Contains(string(text), why) {
			t.Errorf("%s does not say why %s has another verdict: %s", chapter, id, why)
		}
	}
	path := os.Getenv(name)
	if path == "" {
		t.Skipf("NOT TESTED: no verdict was compared with those of other checkers; set %s to a pattern for the files with their cases", name)
	}
	files, _ := filepath.Glob(path)
	var cases bytes.Buffer
	for _, file := range files {
		lines, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		cases.Write(lines)
	}
	agreed, all := map[string]int{}, map[string]int{} // by checker
	unused := maps.Clone(disagreements)
	for in := bufio.NewScanner(&cases); in.Scan(); {
		var c isolationCase
		if err := json.Unmarshal(in.Bytes(), &c); err != nil {
			t.Fatal(err)
		}
		got, want := c.verdicts()
		if all[c.From]++; got == want {
			agreed[c.From]++
			continue
		}
		why, known := disagreements[c.ID]
		if delete(unused, c.ID); !known {
			t.Errorf("%s (%s): got %s, want %s", c.ID, c.Test, got, want)
		}
		t.Logf("%s: %s, they say %s: %s", c.ID, got, want, why)
	}
	if len(unused) > 0 {
		t.Errorf("no disagreement any more: %v", unused)
	}
	for from, n := range all {
		if row := fmt.Sprintf("| %s | %d of %d |", from, agreed[from], n); !strings.Contains(strings.ToLower(string(text)), row) {
			t.Errorf("%s does not have the row %s", chapter, row)
		}
	}
}

// verdicts returns our verdict and the expected one.
func (c *isolationCase) verdicts() (got, want string) {
	if c.From == "elle" {
		return c.elle()
	}
	h := c.sessions()
	judge := func(level Level) string {
		return Isolation{Level: level, Sessions: true}.Check(h, Limits{}).Verdict.String()
	}
	if c.From == "awdit" {
		got = "none"
		for name, level := range map[string]Level{"read-committed": ReadCommitted} {
			if judge(level) == "ok" {
				got = name
			}
		}
		if got != "none" && judge(ReadAtomic) == "ok" {
			got = "read-atomic"
			if judge(Causal) == "ok" {
				got = "causal"
			}
		}
		return got, c.Strongest
	}
	levels := []struct {
		name  string
		level Level
	}{{"RC", ReadCommitted}, {"RR", CutIsolation}, {"RA", ReadAtomic}, {"CC", Causal}, {"PC", Prefix}, {"SI", SnapshotIsolation}, {"SER", Serializable}}
	for _, l := range levels {
		if valid, ok := c.Expect[l.name]; ok {
			got += l.name + " " + judge(l.level) + " "
			want += l.name + " " + map[bool]string{true: "ok", false: "violated"}[valid] + " "
		}
	}
	return got, want
}

// sessions returns the case as a history of transactions on registers. The value 0 is the initial
// value, unless a transaction writes it.
func (c *isolationCase) sessions() History {
	written := map[string]bool{}
	for _, s := range c.Sessions {
		for _, x := range s {
			for _, op := range x.Ops {
				if op[0] == "w" {
					written[fmt.Sprint(op[1], op[2])] = true
				}
			}
		}
	}
	var h History
	for client, s := range c.Sessions {
		for at, x := range s {
			steps := make([]Value, len(x.Ops))
			for i, op := range x.Ops {
				v := ValueOf(int(op[2].(float64)))
				if op[0] == "r" && v == Int(0) && !written[fmt.Sprint(op[1], op[2])] {
					v = Nil
				}
				steps[i] = List(other(":"+op[0].(string)), ValueOf(op[1]), v)
			}
			op := Operation{Client: fmt.Sprint(client), Op: "txn", Input: List(steps...), Call: int64(10 * at), Return: int64(10*at + 9), Outcome: OutcomeOK}
			if !x.Committed {
				op.Outcome = OutcomeFailed
			}
			if len(steps) > 0 {
				h.Ops = append(h.Ops, op)
			}
		}
	}
	return h
}

func (c *isolationCase) elle() (got, want string) {
	want = fmt.Sprint(c.Valid)
	h, err := c.events()
	if err != nil {
		return err.Error(), want
	}
	var ask struct {
		Models    []string `json:"consistency-models"`
		Anomalies []string
	}
	if json.Unmarshal(c.Ask, &ask) == nil && len(ask.Models) > 0 {
		for _, l := range Levels() {
			if name, sessions := strings.CutPrefix(ask.Models[0], "strong-session-"); l.String() == name {
				return verdictWord(Isolation{l, sessions}.Check(h, Limits{}).Verdict), want
			}
		}
		return "no level " + ask.Models[0], want
	}
	kinds := ask.Anomalies
	if kinds == nil {
		kinds = []string{strings.Trim(string(c.Ask), `"`)}
	}
	return fmt.Sprint(!hasAnomaly(h, kinds[0])), want
}

func verdictWord(v Verdict) string {
	return map[Verdict]string{OK: "true", Violated: "false", Unknown: "unknown"}[v]
}

// events reads the records as Jepsen's JSON. In one case a process has several calls in flight, which Jepsen forbids.
// Such a call gets a process of its own.
func (c *isolationCase) events() (History, error) {
	open := map[any][]any{}
	for at, e := range c.History {
		process := e["process"]
		switch calls := open[process]; {
		case e["type"] == "invoke":
			if len(calls) > 0 {
				e["process"] = fmt.Sprint(process, ".", at)
			}
			open[process] = append(calls, e["process"])
		case len(calls) > 0:
			e["process"], open[process] = calls[0], calls[1:]
		}
	}
	text, err := json.Marshal(c.History)
	if err != nil {
		return History{}, err
	}
	return Read(bytes.NewReader(text), ReadOptions{})
}

// hasAnomaly reports whether a history contains an anomaly that Elle checks for in this case.
func hasAnomaly(h History, kind string) bool {
	t, err := collectTransactions(&h)
	if err != nil {
		return err != nil
	}
	t.connect()
	g := t.baseGraph()
	faults := map[string]string{"g1a-cases": abortedRead, "g1b-cases": intermediateRead, "internal-cases": internalRead + futureRead, "G1": abortedRead + intermediateRead, "dirty-update": abortedRead, "internal": internalRead}
	for _, f := range t.wrong {
		if strings.Contains(faults[kind], f.name) || kind == "G1" && f.name == incompatibleOrder {
			return true
		}
	}
	switch kind {
	case "G0":
		return g.cycle(onlyWrites) != nil
	case "G1":
		return g.cycle(noAntiDependency) != nil
	case "G-single":
		return g.cycle(separateRW) != nil
	case "list-append":
		return Isolation{Level: Serializable}.Check(h, Limits{}).Verdict == Violated
	case "G2":
		component := g.components(anyCycle)
		for i := range g {
			for _, e := range g[i] {
				if e.kind == edgeRW && component[2*i+1] >= 0 && component[2*i+1] == component[2*e.to+1] {
					return true
				}
			}
		}
	}
	return false
}
