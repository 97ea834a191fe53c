package story

import (
	"bytes"
	"fmt"
	"regexp"
	"slices"

	"github.com/orrery-sim/orrery/internal/base/exchange"
	"github.com/orrery-sim/orrery/internal/base/statement"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// wrongAnswer tells an answer that a user did not expect, after the earlier requests and tries of that user.
// It reports whether the check is about one.
func (t *telling) wrongAnswer(c *scenarios.Result) bool {
	found := ofType[exchange.Wrong](c.Mentions)
	if len(found) == 0 {
		return false
	}
	w := found[0]
	t.end = c.Event
	nodes := []string{w.Server, w.Client}
	if w.Got == "" {
		t.say(100, t.end, nodes, "%s answers %s of %s with %v.", w.Server, w.Sent(), w.Client, w)
	} else {
		t.say(100, t.end, nodes, "%s answers %s of %s with %s at %s: expected %s.",
			w.Server, w.Sent(), w.Client, w.Value(), exchange.Start(w.Path), exchange.Start(w.Wanted))
	}
	from, others := w.Began, len(w.Earlier)-w.Own
	for i, x := range slices.Backward(w.Earlier) {
		back := len(w.Earlier) - i
		weight := 50 - back // of another operation
		switch {
		case i < others && back > 2:
			continue
		case i < others:
		case i == others || back <= 2: // the first request often writes what the last one reads
			weight, from = 96, x.Began
		default:
			weight, from = 75-back, x.Began
		}
		t.say(weight, x.Ended, []string{x.Client, x.Server}, "%v.", x)
	}
	for _, server := range t.report.Nodes {
		t.crashed(server, from, t.end, 90)
	}
	t.causes(from, w.Server, append([]string{w.Client}, t.report.Nodes...)...)
	return true
}

var requestLine = regexp.MustCompile(`^([A-Z]+ \S+) HTTP/1\.[01]\r\n`)

// unanswered returns the deliveries of the HTTP requests that a node had got before one event, and had not answered by another.
// Messages do not name their connection, so it leaves out a request after any answer to the same sender.
func (t *telling) unanswered(node string, before, until uint64) (requests []sim.Event) {
	const most = 50_000 // events
	answered := map[string]bool{}
	t.find(until, until-min(until-1, most), func(e *sim.Event) bool {
		data, _ := e.Body.([]byte)
		switch {
		case e.Node != node:
		case e.Kind == sim.KindBoot:
			return true
		case e.Kind == sim.KindSend && bytes.HasPrefix(data, []byte("HTTP/1.")):
			answered[e.Peer] = true
		case e.Kind == sim.KindDeliver && e.Number < before && !answered[e.Peer] && requestLine.Match(data):
			requests = append(requests, *e)
		}
		return false
	})
	slices.Reverse(requests)
	return requests
}

// whileServing returns an addition to the sentence of a statement: the requests that its node was serving. Nothing shows
// which of them has caused it, so it names all those that have a key of the row, or else all.
func (t *telling) whileServing(s *executed, sources []statement.Source) string {
	const most = 3 // different requests
	requests := t.unanswered(s.client, s.transaction, s.event)
	naming := slices.DeleteFunc(slices.Clone(requests), func(e sim.Event) bool { return !namesRow(e.Body.([]byte), sources) })
	if len(naming) > 0 {
		requests = naming
	}
	var lines []string
	senders := map[string][]string{}
	for _, e := range requests {
		line := exchange.Start(string(requestLine.FindSubmatch(e.Body.([]byte))[1]))
		if senders[line] == nil {
			lines = append(lines, line)
		}
		if !slices.Contains(senders[line], e.Peer) {
			senders[line] = append(senders[line], e.Peer)
		}
	}
	switch {
	case len(lines) == 0:
		return ""
	case len(lines) > most:
		return fmt.Sprintf(", while it serves at least %d requests", len(requests))
	}
	for i, line := range lines {
		lines[i] = line + " of " + list(slices.Sorted(slices.Values(senders[line])))
	}
	return ", while it serves " + list(lines)
}

// namesRow reports whether the path or the body of a request has the first value of a key.
func namesRow(request []byte, sources []statement.Source) bool {
	_, body, _ := bytes.Cut(request, []byte("\r\n\r\n"))
	values := notInValue.Split(string(requestLine.FindSubmatch(request)[1])+" "+string(body), -1)
	return slices.ContainsFunc(sources, func(x statement.Source) bool {
		return slices.ContainsFunc(x.Keys, func(key statement.Key) bool { return key[0].Value != "" && slices.Contains(values, key[0].Value) })
	})
}
