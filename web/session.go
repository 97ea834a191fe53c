package web

import (
	"encoding/json"
	"errors"
	"runtime"

	"github.com/orrery-sim/orrery/internal/view/course"
	"github.com/orrery-sim/orrery/scenarios"
)

// query is a [Request], or one of the questions that only the page of this version asks. One of its fields is set.
// The last four are about a run, which About names.
type query struct {
	Request
	Open    *Ask              `json:"open"`    // a checked
	Rewrite *rewrite          `json:"rewrite"` // the text of a scenario
	Import  map[string][]byte `json:"import"`  // the text of a scenario, from the contents of files
	Course  *courseQuery      `json:"course"`  // unfinished views, then the whole one

	About *Ask        `json:"about"`
	Trace *traceQuery `json:"trace"` // a traced
	Tray  *trayQuery  `json:"tray"`  // a moment
	Move  *moveQuery  `json:"move"`  // a moved
	Save  *struct{}   `json:"save"`  // the text of a scenario that repeats the run
}

// session answers the queries of one worker of a page. It keeps the last run, since questions about it usually follow.
type session struct {
	systems scenarios.Catalog
	course  *course.Course // nil until it is needed
	last    *recorder
	lastAsk string // as JSON
}

// answer answers a query. It calls send with results that are there before the end.
func (s *session) answer(q query, send func(part any)) (any, error) {
	switch {
	case q.Run != nil:
		return s.record(*q.Run, func(p Part) { send(p) })
	case q.Open != nil:
		return check(s.systems, *q.Open), nil
	case q.Rewrite != nil:
		return q.Rewrite.text(s.systems)
	case q.Import != nil:
		return draft(s.systems, q.Import)
	case q.Course != nil:
		return s.showCourse(*q.Course, send)
	case q.About != nil:
		return s.about(q)
	}
	return q.answer(s.systems, send)
}

func (s *session) about(q query) (any, error) {
	if key, err := json.Marshal(q.About); err != nil {
		return nil, err
	} else if string(key) != s.lastAsk { // the page had a record of the run, or has replaced its worker
		if _, err := s.record(*q.About, func(Part) {}); err != nil {
			return nil, err
		}
	}
	switch {
	case q.Trace != nil:
		return s.last.trace(*q.Trace)
	case q.Tray != nil:
		return s.last.tray(q.Tray.At)
	case q.Move != nil:
		return s.last.move(*q.Move)
	case q.Save != nil:
		return s.last.saved(), nil
	}
	return nil, errors.New("an empty request")
}

func (s *session) record(a Ask, send func(Part)) (*End, error) {
	key, err := json.Marshal(a)
	if err != nil {
		return nil, err
	}
	scenario, o, err := a.load(s.systems)
	if err != nil {
		return nil, err
	}
	if s.last != nil {
		s.last.stop()
	}
	s.last, s.lastAsk = nil, ""
	runtime.GC() // It is quick while nothing is alive. The run then reuses the memory of the last record.
	r := newRecorder(send)
	r.live = true
	end, err := r.record(scenario, o)
	if err != nil {
		return nil, err
	}
	s.last, s.lastAsk = r, string(key)
	return end, nil
}
