package suggest

import "testing"

func TestTypo(t *testing.T) {
	known := []string{"Get", "Ping", "Vote", "ReadIndex", "Request", "Phase1", "AppendEntries"}
	for name, want := range map[string]string{
		"get": "Get", "Gte": "Get", "Pign": "Ping", "Reqest": "Request", "Requast": "Request", "ApendEntrys": "",
		"ApendEntires": "AppendEntries", "Set": "", "Pong": "", "PreVote": "", "Read": "", "Phase2": "",
	} {
		if got := Typo(name, known); got != want {
			t.Errorf("%s: %q, expected %q", name, got, want)
		}
	}
}
