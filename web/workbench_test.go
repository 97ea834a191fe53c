package web_test

import (
	"fmt"
	"net/url"
	"strings"
	"testing"

	"github.com/orrery-sim/orrery/internal/view/scene"
	"github.com/orrery-sim/orrery/nodes"
	"github.com/orrery-sim/orrery/scenarios"
)

const editor = ".sheet textarea"

// hashOf runs a scenario file outside the browser.
func hashOf(t *testing.T, text string) string {
	t.Helper()
	s, err := scene.Parse(nodes.All, "saved.yaml", []byte(text))
	if err != nil {
		t.Fatalf("%v\n%s", err, text)
	}
	run, err := scenarios.NewRun(s, scenarios.Options{Seed: s.DefaultSeed()})
	if err != nil {
		t.Fatal(err)
	}
	defer run.Close()
	return run.Execute(nil).Hash
}

// TestCureTheShop opens app/shop, sees who fails and why, reaches one failed trace, cures it, and shares the result.
func TestCureTheShop(t *testing.T) {
	b := visit(t, "")
	b.replace("#gallery input", "", "shop sales peak")
	b.click("#gallery a", "app/shop")
	b.see("#harm", "rate limit")
	b.click("#tabs a", "Workbench")
	b.see(editor, "limit: 500/s")

	b.click("#worst", "")
	b.see("#trace h2", "failed after")
	b.see("#trace .focus", "rate limit")
	b.see("#trace .logs", "rate limit")
	b.click("#pictures button", "Calls")
	if red := b.eval(`[...document.querySelectorAll('.service.failing b')].map(e => e.textContent).join(' ')`); red != "clients web" {
		t.Errorf("the red cards are %q", red)
	}

	b.click("[data-service=web]", "")
	b.replace(`#menu [name="services.web.limit"]`, "500/s", "none")
	b.press("Enter")
	b.see("#harm", "None of 10,")
	b.see(editor, "    limit: none                 # more users get")
	b.see("#earlier", "rate limit")
	b.wait(`document.querySelector('.line.before') && !document.querySelector('[data-service=web].failing')`)

	b.click("#link", "")
	link, hash := b.eval(`location.hash`), b.hash()
	b.open(site(t), link)
	b.see(editor, "limit: none")
	b.wait(ready)
	if got, note := b.hash(), b.text("#note"); got != hash || note != "" {
		t.Errorf("the link gives the run %s and the note %q, expected %s", got, note, hash)
	}
}

// TestWorkbench changes a file in each way, and makes mistakes.
func TestWorkbench(t *testing.T) {
	b := visit(t, "")
	b.drop("overlaps.js")
	b.see(".status .wrong", "")
	b.see(editor, "scenario: minority-leader")
	b.drop("turned-away.yaml")
	b.see("#harm", "rate limit")
	b.see("#shows", "<img src=x")
	good := b.hash()

	b.replace(editor, "limit: 100/s", "limit: 100/q")
	for range 2 {
		b.see("#mistakes .mistake", "Line 8")
		b.see(".numbered .mistake", "100/q")
		if b.wait(ready); b.hash() != good {
			t.Error("a mistake has replaced the last good run")
		}
		b.reload()
	}
	b.see(editor, "100/q")
	b.replace(editor, "100/q", "900/s")
	b.see("#harm", "None of")

	b.eval(`document.querySelector('[data-call="front → api"]').onclick()`)
	b.click("#menu button", "Cut")
	b.see("#harm", "timeout")
	b.see(editor, "cut front -> api")
	if got := hashOf(t, b.download(func() { b.click("#bench button", "Download") })); got != b.hash() {
		t.Errorf("the downloaded file has the hash %s, and the page %s", got, b.hash())
	}
	b.click(".status button", "Undo")
	b.see("#harm", "None of")

	b.replace(editor, "run: 4s", "run: 400h")
	b.wait(`document.querySelector('#progress progress').value > 0`)
	b.click("#progress button", "Stop")
	b.see(".status", "You stopped")
	b.see(editor, "run: 400h")
	b.see("#harm", "None of")

	b.drop("compose.yaml")
	b.see("[data-service=db]", "db")
	b.wait(`document.querySelector('[data-service=db]').offsetLeft > document.querySelector('[data-service=tickets]').offsetLeft`)
	b.drop("overlaps.js")
	b.see(".status .wrong", "")
	b.see(editor, "tickets")

	link := b.eval(`location.hash`)
	b.eval(`document.querySelector('textarea').value += '# ' + crypto.getRandomValues(new Uint32Array(9000)).join('')`)
	b.replace(editor, "# ", "#  ")
	b.wait(`location.hash.endsWith('too-large') && ` + ready)
	b.click("#link", "")
	b.see("#note", "too large for a link")
	b.reload()
	b.wait(`document.querySelector('textarea').value.length > 50_000 && ` + ready)

	for link, want := range map[string]string{
		link[:len(link)-9]: "damaged", link[:len(link)-40] + "AAAA" + link[len(link)-36:]: "damaged",
		link + strings.Repeat("A", 40_000): "too large", "#/bench?run=app/other&format=2&text=too-large": "too large",
	} {
		b.open(site(t), link)
		b.see("#note", want)
	}
}

// TestSettings: the page offers the settings of the open scenario, with their values.
func TestSettings(t *testing.T) {
	b := visit(t, "#/story?run=app/retry-storm&format=1&at=5.2")
	b.see("#settings [name='defaults.tries']", "3")
	b.see(".service.failing", "waiting")
	b.wait(`[...document.querySelectorAll('.arrow .retries')].some(path => path.getAttribute('stroke-width') > 2)`)
	if href := b.eval(`document.querySelector('#further a').href`); !strings.Contains(href, "compare=defaults.budget") {
		t.Errorf("the page compares %s, expected the retry budget", href)
	}
	link := b.eval(`location.hash`)
	b.tabTo("#settings .more", "")
	b.press("ArrowDown")
	if b.see("#settings .more + label input", ""); b.eval(`location.hash`) != link {
		t.Error("showing a setting has changed the run")
	}
	b.click("[data-service=stock]", "")
	b.see("#menu [name='services.stock.tries']", "3")

	b.follow("#/story?run=app/fan-out&knob=services.index.replicas=10&format=1", "app/fan-out")
	if b.see("[data-service=index]", "×10"); b.text("#note") != "" {
		t.Errorf("the link of a lesson gets the note %q", b.text("#note"))
	}
}

// TestKeyboard finds a scenario, breaks it, moves its messages by hand and changes its load, all without a mouse.
func TestKeyboard(t *testing.T) {
	b := visit(t, "")
	b.tabTo("#gallery input", "")
	b.call("Input.insertText", map[string]any{"text": "echo calm"}, nil)
	b.press("Enter")
	b.see("#title", "echo Calm")
	b.tabTo("#line", "")
	b.press("Home", "PageUp", "t")
	b.see("#trace h2", "took")
	b.tabTo("#hand", "")
	b.press("Enter")
	b.see("#tray li", "due in")
	for _, move := range []string{"Hold", "Deliver", "Drop"} {
		if b.text("#tray ol") == "" {
			b.tabTo("#tray button", "Next message")
			b.press("Enter")
			b.see("#tray li", move)
		}
		b.tabTo("#tray li button", move)
		b.press("Enter")
		b.see("#changes", strings.ToLower(move)+" message")
	}
	b.tabTo("#tray button", "Save")
	if got := hashOf(t, b.download(func() { b.press("Enter") })); got != b.hash() {
		t.Errorf("the saved scenario has the hash %s, and the page %s", got, b.hash())
	}
	b.press("Escape")
	b.tabTo(".server", "")
	b.press("Enter")
	b.tabTo("#menu button", "Crash")
	b.press("Enter")
	b.see("#sentences", "crash")
	b.tabTo("#tabs a", "Workbench")
	b.press("Enter")
	b.see(editor, ": crash n")
	b.tabTo("#load", "")
	b.press("End")
	b.see(editor, "clients: 24")
}

// TestMovesStay: a move stays in the link and in the text, and the page says when it finds no message.
func TestMovesStay(t *testing.T) {
	const move = "at 1.011001s: hold message 7th Decide from n2 to n1"
	b := visit(t, "#/story?run=commit/calm&format=1&fault="+url.QueryEscape(move))
	b.wait(ready)
	if note := b.text("#note"); note != "" {
		t.Errorf("a move that finds its message has the note %q", note)
	}
	b.click("#tabs a", "Workbench")
	b.see(editor, move)
	b.replace(editor, "every: 50ms", "every: 50s")
	b.see("#note", "Decide from n2 to n1 was skipped")
	b.see(editor, move)

	b.follow("#/story?run=queue/peak&format=1&at=5", "queue/peak")
	b.click("#pictures button", "Machines")
	b.see(".server.leader .says", "controller")
}

// TestLargeGraphOpensAtTheWorst: the only failing service lies at the end of a long column.
func TestLargeGraphOpensAtTheWorst(t *testing.T) {
	var users, services []string
	for i := range 30 {
		users, services = append(users, fmt.Sprintf("s%02d.get: 5/s", i)), append(services, fmt.Sprintf("s%02d: {get: [1ms]}", i))
	}
	b := visit(t, "#/bench")
	b.see(editor, "scenario: ")
	text := fmt.Sprintf("scenario: wide\nusers: {%s}\nservices: {%s}\nfaults: ['at 0s: kill s29']\nrun: 2s\nsettle: 1s\n",
		strings.Join(users, ", "), strings.Join(services, ", "))
	b.replace(editor, b.eval(`document.querySelector('textarea').value`), text)
	b.see("[data-service=s29]", "s29")
	b.frame()
	const isInView = `{
		const card = document.querySelector('[data-service=s29]'), { x, y, width, height } = card.getBoundingClientRect();
		card.contains(document.elementFromPoint(x + width / 2, y + height / 2)) && document.querySelector('#calls').scrollTop > 0;
	}`
	if b.eval(isInView) != "true" {
		t.Error("the card of s29 is out of view")
	}
}
