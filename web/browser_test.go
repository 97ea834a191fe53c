package web_test

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/internal/dev/effort"
)

// browser is a Chromium that a test drives, over the DevTools protocol.
type browser struct {
	t       testing.TB
	in      io.Writer
	replies chan reply
	id      int
	session string
	errors  []string // what pages have logged
}

type reply struct {
	ID     int
	Method string
	Params json.RawMessage
	Result json.RawMessage
	Error  *struct{ Message string }
}

const patience = 2 * time.Minute // after that, the page hangs

// start starts a browser, or skips the test.
func start(t testing.TB) *browser {
	t.Helper()
	if _, isTest := t.(*testing.T); isTest && (!effort.All() || testing.Short()) {
		t.Skip("a browser takes seconds to start: ORRERY_TESTS=all")
	}
	var path string
	for _, name := range []string{"chromium", "chromium-browser", "google-chrome", "chrome"} {
		if found, err := exec.LookPath(name); err == nil && path == "" {
			path = found
		}
	}
	if path == "" {
		effort.Missing(t, "no Chromium here: apt-get install chromium, and this test uses the page in it")
	}
	profile, err := os.MkdirTemp("", "orrery-browser") // t.TempDir fails if a process of the browser still writes there
	if err != nil {
		t.Fatal(err)
	}
	args := []string{
		"--headless", "--remote-debugging-pipe", "--user-data-dir=" + profile, "--disable-gpu", "--disable-dev-shm-usage",
		"--disable-background-networking", "--disable-component-update", "--disable-sync", "--no-first-run", "--no-pings", "--disable-extensions",
		"--window-size=1280,800", "about:blank",
	}
	if os.Geteuid() == 0 {
		args = append(args, "--no-sandbox") // root cannot start it otherwise
	}
	toBrowser, in, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	out, fromBrowser, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	c := exec.Command(path, args...)
	c.ExtraFiles = []*os.File{toBrowser, fromBrowser} // its files 3 and 4
	if err := c.Start(); err != nil {
		t.Fatal(err)
	}
	toBrowser.Close()
	fromBrowser.Close()
	b := &browser{t: t, in: in, replies: make(chan reply, 1000)}
	go func() {
		defer close(b.replies)
		for lines := bufio.NewReader(out); ; {
			line, err := lines.ReadBytes(0)
			if err != nil {
				return
			}
			var r reply
			if json.Unmarshal(line[:len(line)-1], &r) == nil {
				b.replies <- r
			}
		}
	}()
	t.Cleanup(func() {
		in.Close()
		c.Process.Kill()
		c.Wait()
		for range b.replies {
		}
		out.Close()
		os.RemoveAll(profile)
	})
	var target struct{ TargetID string }
	b.call("Target.createTarget", map[string]any{"url": "about:blank"}, &target)
	var session struct{ SessionID string }
	b.call("Target.attachToTarget", map[string]any{"targetId": target.TargetID, "flatten": true}, &session)
	b.session = session.SessionID
	b.call("Runtime.enable", nil, nil)
	b.call("Log.enable", nil, nil)
	b.call("Page.enable", nil, nil)
	return b
}

// call calls a method of the protocol.
func (b *browser) call(method string, params any, result any) {
	b.t.Helper()
	b.id++
	message := map[string]any{"id": b.id, "method": method}
	if params != nil {
		message["params"] = params
	}
	if b.session != "" {
		message["sessionId"] = b.session
	}
	text, err := json.Marshal(message)
	if err != nil {
		b.t.Fatal(err)
	}
	if _, err := b.in.Write(append(text, 0)); err != nil {
		b.t.Fatal(err)
	}
	for {
		select {
		case <-time.After(patience):
			b.t.Fatalf("%s: no reply for %v", method, patience)
		case r, ok := <-b.replies:
			switch {
			case !ok:
				b.t.Fatalf("%s: the browser has ended", method)
			case r.ID == b.id && r.Error != nil:
				b.t.Fatalf("%s: %s", method, r.Error.Message)
			case r.ID == b.id:
				if result != nil {
					if err := json.Unmarshal(r.Result, result); err != nil {
						b.t.Fatal(err)
					}
				}
				return
			case r.Method == "Runtime.exceptionThrown" || r.Method == "Log.entryAdded" || r.Method == "Runtime.consoleAPICalled":
				b.errors = append(b.errors, string(r.Params))
			}
		}
	}
}

// open opens a file as a person would: without a server.
func (b *browser) open(path, fragment string) {
	b.t.Helper()
	b.call("Page.navigate", map[string]any{"url": "about:blank"}, nil)
	b.call("Page.navigate", map[string]any{"url": "file://" + path + fragment}, nil)
	for b.eval("document.readyState") != "complete" {
	}
}

// eval evaluates an expression in the page, and waits for it if it is a promise.
func (b *browser) eval(expression string) string {
	b.t.Helper()
	var r struct {
		Result           struct{ Value any }
		ExceptionDetails *struct{ Exception struct{ Description string } }
	}
	b.call("Runtime.evaluate", map[string]any{"expression": expression, "awaitPromise": true, "returnByValue": true, "userGesture": true}, &r)
	if r.ExceptionDetails != nil {
		b.t.Fatalf("%s: %s", expression, r.ExceptionDetails.Exception.Description)
	}
	return fmt.Sprint(r.Result.Value)
}

// wait waits until an expression is true.
func (b *browser) wait(expression string) {
	b.t.Helper()
	promise := fmt.Sprintf(`new Promise((done, fail) => {
		const end = Date.now() + %d, look = () => { if (%s) done(); else if (Date.now() > end) fail(new Error('not yet: ' + document.body.innerText.slice(0, 2000))); else setTimeout(look, 50); };
		look();
	})`, (patience - 10*time.Second).Milliseconds(), expression)
	b.eval(promise)
}

// click clicks the first element that matches a selector and has a text, with the mouse.
func (b *browser) click(selector, text string) {
	b.t.Helper()
	find := fmt.Sprintf(`[...document.querySelectorAll(%q)].find(e => e.textContent.includes(%q))`, selector, text)
	b.wait(find)
	var at struct{ X, Y float64 }
	place := b.eval(fmt.Sprintf(`(() => { const e = %s; e.scrollIntoView({ block: 'center' }); const r = e.getBoundingClientRect(); return JSON.stringify({ x: r.x + r.width / 2, y: r.y + r.height / 2 }); })()`, find))
	if err := json.Unmarshal([]byte(place), &at); err != nil {
		b.t.Fatal(err)
	}
	for _, kind := range []string{"mousePressed", "mouseReleased"} {
		b.call("Input.dispatchMouseEvent", map[string]any{"type": kind, "x": at.X, "y": at.Y, "button": "left", "clickCount": 1}, nil)
	}
}

// text returns the text of an element.
func (b *browser) text(selector string) string {
	b.t.Helper()
	return b.eval(fmt.Sprintf(`document.querySelector(%q)?.textContent ?? ''`, selector))
}

// quiet fails if a page has logged anything, such as an exception or something that its policy forbids.
func (b *browser) quiet() {
	b.t.Helper()
	if len(b.errors) > 0 {
		b.t.Errorf("the page logs:\n%s", strings.Join(b.errors, "\n"))
	}
}
