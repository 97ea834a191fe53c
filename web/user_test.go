package web_test

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
)

// ready is true when the page shows a whole run.
const ready = `document.querySelector('#sentences button') && !document.querySelector('.busy, [aria-busy]')`

var scratch string // a folder for all tests

func TestMain(m *testing.M) {
	m.Run()
	if err := os.RemoveAll(scratch); err != nil {
		fmt.Fprintln(os.Stderr, err)
	}
}

// builtSite builds the site of all systems, once for all tests. ORRERY_SITE can name the folder of one that is there.
var builtSite = sync.OnceValues(func() (dir string, err error) {
	if dir = os.Getenv("ORRERY_SITE"); dir != "" {
		return dir, nil
	}
	if scratch, err = os.MkdirTemp("", "orrery-test-"); err != nil {
		return "", err
	}
	program := filepath.Join(scratch, "orrery")
	lesson, err := filepath.Abs("../docs/class/queue.yaml")
	if err != nil {
		return "", err
	}
	write := exec.Command(program, "site", "public", lesson)
	write.Dir = scratch // outside the module
	for _, c := range []*exec.Cmd{exec.Command("go", "build", "-o", program, "../cmd/orrery"), write} {
		if out, err := c.CombinedOutput(); err != nil {
			return "", fmt.Errorf("%s: %w\n%s", c, err, out)
		}
	}
	return filepath.Join(scratch, "public"), nil
})

// site returns the path of the site's page.
func site(t testing.TB) string {
	t.Helper()
	dir, err := builtSite()
	if err != nil {
		t.Fatal(err)
	}
	return filepath.Join(dir, "index.html")
}

// visit opens the site at a link, on a screen, for a person who wants nothing to move by itself.
func visit(t testing.TB, link string) *browser {
	t.Helper()
	b := start(t)
	b.prefer("light")
	b.resize(1440)
	b.open(site(t), link)
	t.Cleanup(func() {
		b.quiet()
		t.Logf("the browser has used %.0f CPU-seconds", b.cpu())
	})
	return b
}

func (b *browser) prefer(scheme string) {
	features := []map[string]string{{"name": "prefers-color-scheme", "value": scheme}, {"name": "prefers-reduced-motion", "value": "reduce"}}
	b.call("Emulation.setEmulatedMedia", map[string]any{"features": features}, nil)
}

// resize sets the width of the window, and waits until the page has adapted.
func (b *browser) resize(width int) {
	b.call("Emulation.setDeviceMetricsOverride", map[string]any{"width": width, "height": 900, "deviceScaleFactor": 1, "mobile": false}, nil)
	b.frame()
}

// frame waits until the page has been drawn.
func (b *browser) frame() {
	b.eval(`new Promise(done => requestAnimationFrame(() => setTimeout(done)))`)
}

// follow follows a link within the page, and waits for its run.
func (b *browser) follow(link, scenario string) {
	b.t.Helper()
	b.eval(fmt.Sprintf(`document.title = ''; location.hash = %q`, link))
	b.wait(fmt.Sprintf(`document.title === 'Orrery: %s' && %s`, scenario, ready))
}

// reload reloads the page, and waits until the new one is there.
func (b *browser) reload() {
	b.t.Helper()
	b.eval(`window.old = true`)
	b.call("Page.reload", nil, nil)
	for range 10_000 { // an evaluation that meets the reload has no value
		if b.eval(`!window.old && document.readyState === 'complete'`) == "true" {
			return
		}
	}
	b.t.Fatal("the page does not reload")
}

// press presses keys, such as Tab, Enter or t.
func (b *browser) press(keys ...string) {
	b.t.Helper()
	codes := map[string]int{"Tab": 9, "Enter": 13, "Escape": 27, "PageUp": 33, "End": 35, "Home": 36, "ArrowRight": 39, "ArrowDown": 40}
	for _, key := range keys {
		event := map[string]any{"type": "keyDown", "key": key, "windowsVirtualKeyCode": codes[key]}
		if key == "Enter" {
			event["text"] = "\r"
		} else if len(key) == 1 {
			event["text"] = key
		}
		b.call("Input.dispatchKeyEvent", event, nil)
		b.call("Input.dispatchKeyEvent", map[string]any{"type": "keyUp", "key": key, "windowsVirtualKeyCode": codes[key]}, nil)
	}
}

// tabTo presses Tab until the focus is on an element that matches a selector and has a text.
func (b *browser) tabTo(selector, text string) {
	b.t.Helper()
	there := fmt.Sprintf(`document.activeElement.matches(%q) && document.activeElement.textContent.includes(%q)`, selector, text)
	for range 80 {
		if b.eval(there) == "true" {
			return
		}
		b.press("Tab")
	}
	b.t.Fatalf("the keyboard does not reach %s with %q", selector, text)
}

// replace selects a part of the text of an input, and types over it.
func (b *browser) replace(selector, old, typed string) {
	b.t.Helper()
	b.eval(fmt.Sprintf(`{
		const input = document.querySelector(%q), old = %q, at = input.value.indexOf(old);
		if (at < 0) throw new Error('the input has ' + input.value);
		input.focus();
		input.setSelectionRange(at, at + old.length);
	}`, selector, old))
	b.call("Input.insertText", map[string]any{"text": typed}, nil)
}

// drop drops a file of testdata on the page.
func (b *browser) drop(name string) {
	b.t.Helper()
	path, err := filepath.Abs(filepath.Join("testdata", name))
	if err != nil {
		b.t.Fatal(err)
	}
	data := map[string]any{"items": []any{}, "files": []string{path}, "dragOperationsMask": 1}
	for _, kind := range []string{"dragEnter", "dragOver", "drop"} {
		b.call("Input.dispatchDragEvent", map[string]any{"type": kind, "x": 700, "y": 20, "data": data}, nil)
	}
}

// download calls a function, and returns the text that the page then offers as a file.
func (b *browser) download(act func()) string {
	b.t.Helper()
	b.call("Page.setDownloadBehavior", map[string]any{"behavior": "deny"}, nil)
	b.eval(`{
		const create = URL.createObjectURL;
		window.offered = null;
		URL.createObjectURL = blob => create(blob.type.includes('yaml') ? window.offered = blob : blob);
	}`)
	act()
	b.wait(`window.offered`)
	return b.eval(`window.offered.text()`)
}

// see waits until an element has a text, and no run is on its way.
func (b *browser) see(selector, text string) {
	b.t.Helper()
	quoted, err := json.Marshal(text)
	if err != nil {
		b.t.Fatal(err)
	}
	b.wait(fmt.Sprintf(`[...document.querySelectorAll(%q)].some(e => (e.value || e.textContent).includes(%s)) &&
		!document.querySelector('.busy, [aria-busy]')`, selector, quoted))
}

// hash returns the hash of the run on display, as its report has it.
func (b *browser) hash() string {
	b.t.Helper()
	_, after, found := strings.Cut(b.text("#whole"), "\nhash ")
	if !found {
		b.t.Fatal("the report has no hash")
	}
	return after[:16]
}
