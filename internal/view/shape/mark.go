// Package shape lays out the shapes that systems publish, see package picture. The result is a list of marks on a grid of
// cells, so the terminal and the page only have to paint each kind of mark.
//
// A [Camera] gets the shapes of any moment by running the scenario again, [Transactions] finds what lanes show, and
// [Draw] lays one shape out.
package shape

// Size is the size of a grid, in cells. A cell holds one letter, and is about 2.5 times as high as it is wide.
type Size struct{ Columns, Rows int }

// Mark is one thing to paint, in the cells from column X and row Y on.
type Mark struct {
	Kind  Kind   `json:"kind"`
	X     int    `json:"x"`
	Y     int    `json:"y"`
	W     int    `json:"w"`
	H     int    `json:"h"`
	Text  string `json:"text,omitempty"` // fits into W
	Align Align  `json:"align,omitempty"`
	Tone  Tone   `json:"tone,omitempty"`
	Fill  Fill   `json:"fill,omitempty"`
	ID    string `json:"id,omitempty"` // a mark slides from the place of the last one with this ID

	Node  string `json:"node,omitempty"`  // of a Server: its whole name
	State State  `json:"state,omitempty"` // of a Server
	Cut   bool   `json:"cut,omitempty"`   // of a Server: it is cut off; of an Arrow: the message is lost
	Step  int    `json:"step,omitempty"`  // the width of each entry of a Bar, or of those that an Arrow runs along
	Tall  bool   `json:"tall,omitempty"`  // of a Bar: the rows above and below it are free

	// Of an Arc, these are its ends, in thousandths of a turn, clockwise from the top. Of an Arrow, they are the columns
	// between which its text stands, counted from X.
	From int `json:"from,omitempty"`
	To   int `json:"to,omitempty"`
}

// Kind is the kind of a mark.
type Kind string

// The kinds of marks, from the back to the front.
const (
	Band    Kind = "band"    // a tint behind a server in trouble; terminals omit it
	Box     Kind = "box"     // a border through the outer cells
	Line    Kind = "line"    // from the first cell down to the last row, then right; with a fill, an upright one is thick
	Arc     Kind = "arc"     // a part of the largest circle that fits
	Bar     Kind = "bar"     // filled cells, with a text at their left end
	Arrow   Kind = "arrow"   // towards the side that Align names, with a text in its middle
	Outline Kind = "outline" // around what the story follows; terminals omit it
	Pin     Kind = "pin"     // a sign in the middle of its cells: what the story follows
	Text    Kind = "text"    // with a solid fill, it covers lines
	Server  Kind = "server"  // a sign of two cells, and a name; people can pick it
)

// Kinds are the kinds of marks in the order in which they are painted.
var Kinds = []Kind{Band, Box, Line, Arc, Bar, Arrow, Outline, Pin, Text, Server}

// Align is the side of a text, or the direction of an arrow. The default is left.
type Align string

// The other alignments.
const (
	Middle Align = "middle"
	Right  Align = "right"
)

// Tone says what the colour of a mark means. The default is the colour of text.
type Tone string

// The other tones, besides those of [series].
const (
	Soft   Tone = "soft"   // less important, out of service, or still to come
	Warn   Tone = "warn"   // trouble
	Strong Tone = "strong" // a heading
)

// series returns one of six tones that tell terms, versions or servers apart.
func series(n int) Tone { return [...]Tone{"s0", "s1", "s2", "s3", "s4", "s5"}[n%6] }

// Fill is the texture of a mark. So colour is never the only signal.
type Fill string

// The fills.
const (
	Solid   Fill = "solid"
	Light   Fill = "light"
	Open    Fill = "open" // of an Arrow: a reply
	Hatched Fill = "hatched"
	Hollow  Fill = "hollow" // something is missing here
	Dotted  Fill = "dotted" // nothing is here; of a Line or Box: it is interrupted
)

// State is the state of a server. The default is that it runs.
type State string

// The other states.
const (
	Leads  State = "leads"
	Down   State = "down"
	Paused State = "paused"
	Absent State = "absent" // it has not started
	Client State = "client" // it is no server, and cannot be picked
)
