package installed

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// The data of an installed server is on the disk of the host, which loses nothing when its simulated node loses power.
// So some settings that risk data on a real disk do no harm here. This file finds them, so that reports can name them.

// risk is a way to trade durability for speed.
type risk struct {
	word    string         // that each text with the setting has, in small letters
	pattern *regexp.Regexp // of such a text: a setting, a statement, or a message of a client
	name    string
	noSync  bool // commits do not wait for the disk
}

// assigned returns the risk of a setting with one of some values. The first value names it.
func assigned(setting string, noSync bool, values ...string) risk {
	// Between both, Redis's protocol has a length, PostgreSQL's a zero byte, and SQL has =, TO or a comma.
	const between = `(?:[\s\x00"',=]|\$\d+|to\b)+`
	pattern := regexp.MustCompile(setting + between + `(?:` + strings.Join(values, "|") + `)\b`)
	return risk{setting, pattern, setting + " " + values[0], noSync}
}

var off = []string{"off", "of", "false", "f", "no", "n", "0"} // as PostgreSQL reads a boolean

var risks = map[Kind][]risk{
	Postgres: {
		assigned("fsync", true, off...),
		assigned("synchronous_commit", true, off...),
		assigned("full_page_writes", false, off...),
		{"unlogged", regexp.MustCompile(`\b(?:create|set|into)\s+unlogged\b`), "unlogged tables", true},
	},
	Redis: {
		assigned("appendfsync", false, "everysec"),
		assigned("appendfsync", false, "no"),
		assigned("no-appendfsync-on-rewrite", false, "yes"),
	},
}

// notice adds the risks that a text takes.
func (in *Instance) notice(text string) {
	text = strings.ToLower(text)
	for i, r := range risks[in.server.Spec.Kind] {
		if strings.Contains(text, r.word) && r.pattern.MatchString(text) && !slices.Contains(in.risks, i) {
			in.risks = append(in.risks, i)
		}
	}
}

// noticeSpec adds the risks of the settings and the scripts.
func (in *Instance) noticeSpec() {
	spec := in.server.Spec
	last := map[string]string{}
	if spec.Kind == Redis {
		last["appendfsync"] = "everysec"
	}
	for _, s := range spec.Settings {
		name := strings.ToLower(s.Name)
		if spec.Kind == Postgres {
			name = strings.ReplaceAll(name, "-", "_")
		}
		last[name] = s.Value
	}
	if spec.Kind == Redis && !strings.Contains(strings.ToLower(last["appendonly"]), "yes") {
		return // any crash shows that it keeps no log
	}
	for _, r := range risks[spec.Kind] {
		in.notice(r.word + "=" + last[r.word])
	}
	for _, script := range spec.Scripts {
		in.notice(script.Text)
	}
}

// HiddenHarms returns a sentence for each setting of the server or of a client whose harm the faults may not show.
func (in *Instance) HiddenHarms() (list []string) {
	why := "its simulated disk never loses a write"
	if in.server.Spec.Kind == Redis {
		why = "only a power loss drops unsynced writes here"
	}
	for _, i := range slices.Sorted(slices.Values(in.risks)) {
		name := risks[in.server.Spec.Kind][i].name
		list = append(list, fmt.Sprintf("%s runs with %s, whose harm may not show: %s", in.Node.Name(), name, why))
	}
	return list
}

// skipsSyncs returns a setting with which a commit may not wait for the disk, or "".
func (in *Instance) skipsSyncs() string {
	for _, i := range in.risks {
		if r := risks[in.server.Spec.Kind][i]; r.noSync {
			return r.name
		}
	}
	return ""
}
