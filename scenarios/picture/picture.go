// Package picture has the five shapes in which a system publishes its state: [Logs], [Placement], [Lanes], [Tree] and
// [Groups]. The player draws them, in a terminal and in a page. See the field Picture of scenarios.System.
//
// A shape says what is true, and nothing about sizes or colours. Players add which servers are down, paused or cut off,
// and list the servers that a shape leaves out. Notes are a few words, such as "term 3": players omit them if there is no room.
package picture

// Shape is [Logs], [Placement], [Lanes], [Tree], [Groups] or [Network].
type Shape interface{ shape() }

func (Logs) shape()      {}
func (Placement) shape() {}
func (Lanes) shape()     {}
func (Tree) shape()      {}
func (Groups) shape()    {}
func (Network) shape()   {}

// Network is the picture that players have of any system: its servers and their messages. It comes after the shapes of a
// system, unless the system lists it earlier.
type Network struct{}

// Logs are sequences of entries that servers copy and read. Entries are numbered from 1.
type Logs []Log

// Log is one log with its copies, such as a partition of a queue.
type Log struct {
	Name    string // can be empty if there is only one
	Copies  []Copy
	Readers []Reader
}

// Copy is the part of a log that one server has. An entry with another term than the leader's is drawn as a conflict.
type Copy struct {
	Node      string
	Note      string
	Leads     bool
	Terms     []Term // in the order of the log; empty if the log has no terms
	Last      uint64 // the last entry
	Committed uint64 // the last entry that the server knows to be committed
	Followed  uint64 // the entry that the story follows, or 0
}

// Term is a period with one leader, also called epoch or ballot.
type Term struct {
	Number uint64
	First  uint64 // its first entry
}

// Reader is a consumer of a log. The committed entries after its position are its lag.
type Reader struct {
	Node     string // empty if no server reads the log now
	Position uint64 // the last entry that it has processed
}

// Placement says which server has which piece of the data.
type Placement struct {
	Ring    bool // the pieces are arcs of a hash ring
	Pieces  []Piece
	Holders []Holder
}

// Piece is a part of the data that moves as one, such as a range of keys. Up to 32 pieces can be told apart.
type Piece struct {
	Name     string // can be empty
	Size     int    // relative to the other pieces; less than 1 counts as 1
	Followed bool   // it has the key that the story follows
}

// Holder is a server of a [Placement].
type Holder struct {
	Node string
	Note string
	Has  []Holding // by piece; can be shorter
}

// Holding is what a server has of a piece.
type Holding int

// The holdings.
const (
	Absent  Holding = iota // the piece belongs to other servers
	Owner                  // the primary or only copy
	Replica                // another copy that is up to date
	Behind                 // a copy that is outdated, or still being filled
	Lost                   // it should have a copy, and has none
)

// Lanes show one transaction at a time, from top to bottom, with a lane for each server that takes part. The player finds the
// steps in the record of the run: all messages that a client's operation causes, and later ones of the same transaction.
// The functions put them into words, and each can be nil.
type Lanes struct {
	// Request returns the words for a message that is no reply, or "" to hide it and its reply. It also returns the name
	// of the transaction, if the message has one. It must depend on its argument alone.
	Request func(body any) (text, transaction string)
	// Reply returns the words for the reply to a request, or "" to hide it. It must depend on its arguments alone.
	Reply func(request, reply any) string
	// State returns how far a running server is with a transaction, such as "prepared", or "" if it does not know it. Players
	// keep the function, and call it after each event while the transaction lasts.
	State func(node, transaction string) (string, Phase)
}

// Phase is how far a server is with a transaction.
type Phase int

// The phases.
const (
	Open   Phase = iota // it holds locks or reservations
	Done                // it has committed
	Undone              // it has aborted, refused or compensated
)

// Tree is a history that forks, such as a blockchain. Blocks that no head builds on are drawn as dropped.
type Tree struct {
	Blocks []Block // parents first; old ones can be left out
	Heads  []Head
}

// Block is a node of a [Tree].
type Block struct {
	ID, Parent uint64 // a block whose parent is missing is a root
	Items      int    // the number of payments or changes in it
	Followed   bool   // it has the item that the story follows
}

// Head is the newest block of a server's history.
type Head struct {
	Node  string
	Block uint64
}

// Groups are boxes that contain servers and other boxes: pods in machines in regions.
type Groups []Group

// Group is one box.
type Group struct {
	Name    string
	Node    string // a server that stands for the whole group, such as the kubelet of a machine; can be empty
	Note    string
	Members []Member
	Groups  Groups
}

// Member is a server in a [Group], or another thing with a state, such as a valve.
type Member struct {
	Name     string
	Note     string
	Version  int     // of its program or its data, from 1; 0 if it has none
	Idle     bool    // it takes no requests: it starts, stops or stands by
	Backlog  float64 // how full its buffer is, from 0 to 1
	Followed bool    // the story follows it
}
