package inventory

import "time"

// CoverKnob is the knob that builds programs with counters for their statements. Its values are no and yes.
const CoverKnob = "cover"

// Covered is a system whose programs may count the statements that they reach.
type Covered interface {
	// Blocks returns the blocks of all programs, or nil. They are the same in all runs with the same knobs.
	Blocks() []Block
	// Reached returns a bit for each block, from the lowest bit of the first byte on. It is set if the run has reached the block.
	Reached() []byte
}

// Block is a sequence of statements without a branch, as in a cover profile of Go.
type Block struct {
	Place      string // such as example.com/shop/stock.go:12.3,14.20
	Statements int
}

// Traced is a system whose programs may export spans of their own, with OpenTelemetry's protocol.
type Traced interface {
	// WatchExports adds a function that receives each export. It reports whether any program can send one.
	WatchExports(see func(Export)) bool
}

// Export is one request of a program with spans.
type Export struct {
	Node       string
	Start      time.Time // of the run, by the present clock of the program
	Body       []byte
	JSON, Gzip bool // otherwise, the body is plain protobuf
}

// TraceParent begins the header with which clients let the spans of a program join their trace. Sixteen more digits complete the
// ID of the trace.
const TraceParent = "00-6f72726572790000"
