package web_test

import (
	"os"
	"strings"
	"testing"
)

// followStoredLink opens a link that release 0.2 wrote. The page would have a note if it left out a part of the
// link, or if the run had another hash.
func followStoredLink(t *testing.T, b *browser, site string) {
	link, err := os.ReadFile("../internal/dev/release/testdata/stored/0.2/link.txt")
	if err != nil {
		t.Fatal(err)
	}
	b.open(site, strings.TrimSpace(string(link)))
	b.wait(`document.querySelector('#sentences button') && !document.body.classList.contains('busy')`)
	if note := b.text("#note"); note != "" {
		t.Errorf("a link of release 0.2 gets the note %q", note)
	}
	if changes := b.text("#changes"); !strings.Contains(changes, "pause n1") {
		t.Errorf("the fault of the link is not among the changes: %q", changes)
	}

	if link, err = os.ReadFile("../internal/dev/release/testdata/stored/0.3/link.txt"); err != nil {
		t.Fatal(err)
	}
	b.open(site, strings.TrimSpace(string(link)))
	b.wait(`document.title === 'Orrery: raft/mine' &&
		document.querySelector('#sentences button') && !document.body.classList.contains('busy')`)
	if note := b.text("#note"); note != "" {
		t.Errorf("a link of release 0.3, with the text of a scenario, gets the note %q", note)
	}

	b.open(site, "#/story?run=echo/storm&seed=1&mutant=unsynced&hash=a170d62f&version=devel")
	b.wait(`document.title === 'Orrery: echo/storm-0.2' &&
		document.querySelector('#sentences button') && !document.body.classList.contains('busy')`)
	if note := b.text("#note"); note != "" {
		t.Errorf("a link to a storm of release 0.2 gets the note %q", note)
	}
}
