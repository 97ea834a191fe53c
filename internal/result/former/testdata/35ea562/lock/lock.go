package lock

import (
	"time"

	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/sim"
)

// Say asks the server to count a word.
type Say struct{ Word string }

// Ask asks for the count of a word.
type Ask struct{ Word string }

// Heard is the reply to both.
type Heard struct {
	Word  string
	Count int64
}

// cpuTime is what a request costs on a core.
const cpuTime = 20 * time.Microsecond

// server is the memory of the server. A crash loses everything but the journal.
type server struct {
	mutants
	counts  map[string]int64
	journal *kit.Journal[string] // of the words
}

// run is the server's code. It runs at boot and again after every restart.
func (s *server) run(p *sim.Proc) {
	s.counts = map[string]int64{}
	s.journal = kit.OpenJournal(p, "journal", func(word string) { s.counts[word]++ })
	p.Show(func() []sim.Field {
		return kit.Fields("words", len(s.counts))
	})
	p.Serve(s.serve)
}

func (s *server) serve(p *sim.Proc, request sim.Message) (any, error) {
	p.Work(cpuTime)
	switch m := request.Body.(type) {
	case Say:
		s.journal.Append(m.Word)
		if !s.Unsynced {
			s.journal.Sync(p)
		}
		s.counts[m.Word]++ // no reply shows it before it is on disk
		return Heard{m.Word, s.counts[m.Word]}, nil
	case Ask:
		return Heard{m.Word, s.counts[m.Word]}, nil
	}
	return nil, sim.ErrRefused
}
