package web_test

import (
	"flag"
	"os"
	"testing"
)

var renew = flag.Bool("renew", false, "TestReadmePictures takes the screenshots in docs/pictures again")

// TestReadmePictures takes screenshots of what the README describes. Fonts differ between machines, so it compares no pixels.
func TestReadmePictures(t *testing.T) {
	if !*renew {
		t.Skip("it needs the flag -renew")
	}
	b := visit(t, "")
	b.call("Emulation.setScrollbarsHidden", map[string]any{"hidden": true}, nil)
	b.follow("#/story?run=raft/minority-leader&seed=2&mutant=reads-without-quorum&format=1&at=6.3184", "raft/minority-leader")
	b.see(".message.lost", "lost")
	b.see(".server.deposed", "believes it leads")
	b.see(".client.bad", "stale")
	b.screenshot("../docs/pictures/page.png")

	b.follow("#/bench?run=app/shop&format=1&at=13.5", "app/shop")
	b.see(editor, "limit: 500/s")
	b.see(".service.failing", "recommendations")
	b.screenshot("../docs/pictures/page-services.png")
}

func (b *browser) screenshot(path string) {
	b.t.Helper()
	b.frame()
	var png struct{ Data []byte }
	b.call("Page.captureScreenshot", nil, &png)
	if err := os.WriteFile(path, png.Data, 0o644); err != nil {
		b.t.Fatal(err)
	}
}
