package web_test

import (
	"strings"
	"testing"
)

// takeLesson takes a lesson on a site, as a learner would.
func takeLesson(t *testing.T, b *browser, path string) {
	t.Helper()
	b.open(path, "#/lesson")
	b.click("#lesson a", "Stale read")
	b.wait(`!document.body.classList.contains('busy') && document.querySelector('.veiled')`)
	b.click(".choices button", "Yes, until")
	b.click(".answer .go", "Show the answer")
	b.wait(`document.querySelector('.choices .right')`)
	if got := b.text(".number"); !strings.HasPrefix(got, "0% of the reads") {
		t.Errorf("the first answer is %q", got)
	}
	b.click(".answer .go", "Next question")
	b.wait(`location.hash.includes('step=2')`)
	b.reload() // the first answer is kept
	b.click(".choices button", "some of them are old")
	if got := b.text("#lesson .lead"); got != "Stale read, 2 of 2, with reads = local" {
		t.Errorf("the second question is %q", got)
	}
	b.click(".answer .go", "Show the answer")
	b.wait(`document.querySelector('.answer code')`)
	if got := b.text(".answer code"); got != "stale read,1,1" {
		t.Errorf("the result is %q", got)
	}
	b.click(".answer .go", "Change this run")
	b.wait(`document.querySelector('#sentences button') && location.hash.includes('reads=local')`)
}
