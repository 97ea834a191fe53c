package story

import (
	"fmt"
	"os"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
)

// fault is an action of a fault in the run.
type fault struct {
	scenarios.Moment // its beginning
	faults.Action
	end   uint64        // the event that ended it, or 0
	ended time.Duration // its time
}

// faultsOf returns the actions that the report lists, in the order of their beginnings, without those that
// begin at some events.
func faultsOf(report *scenarios.Report, without map[uint64]bool) (list []*fault) {
	for _, m := range report.Timeline {
		switch e := m.Fault; {
		case e == nil:
		case e.Began():
			list = append(list, &fault{Moment: m, Action: e.Action})
		case e.Undo:
			i := slices.IndexFunc(list, func(f *fault) bool { return f.end == 0 && f.isSame(e) })
			if i >= 0 {
				list[i].end, list[i].ended = m.Event, m.At
			}
		}
	}
	return slices.DeleteFunc(list, func(f *fault) bool { return without[f.Event] })
}

// isSame reports whether an entry of the log is about an equal action on the same nodes.
func (f *fault) isSame(e *faults.LogEntry) bool { return reflect.DeepEqual(f.Action, e.Action) }

// lasts reports whether the fault was active at an event.
func (f *fault) lasts(event uint64) bool { return f.overlaps(event, event) }

// overlaps reports whether the fault was active between two events.
func (f *fault) overlaps(from, to uint64) bool {
	return f.Event <= to && (f.end == 0 || f.end > from) && (!f.isInstant() || f.Event >= from)
}

func (f *fault) isInstant() bool {
	return slices.ContainsFunc(faults.Catalog, func(e faults.Entry) bool { return e.Name == f.Name && e.Instant })
}

// touches reports whether the fault affects one of the nodes.
func (f *fault) touches(nodes ...string) bool {
	target := strings.Fields(f.Target.String())
	return slices.Contains(target, "all") || slices.ContainsFunc(nodes, func(n string) bool { return n != "" && slices.Contains(target, n) })
}

// stopsNode reports whether the fault ends the program of its nodes.
func (f *fault) stopsNode() bool {
	return slices.Contains([]string{"crash", "power-loss", "restart", "wipe", "kill", "disable", "terminate"}, f.Name)
}

// separates reports whether the fault cuts links.
func (f *fault) separates() bool {
	return slices.Contains([]string{"isolate", "partition", "cut", "bridge", "majority-ring"}, f.Name)
}

// effects has the wording for each fault. $nodes are the affected nodes or links, and $1 is the first
// amount of the action. $is, $s and $es depend on the number of nodes.
var effects = map[string]string{
	"isolate":            "$nodes $is cut off from the other servers",
	"partition":          "The network splits into $nodes",
	"cut":                "The network cuts $nodes",
	"bridge":             "Two halves of the cluster reach each other only through $nodes",
	"majority-ring":      "Each of $nodes reaches only a majority of the servers",
	"pause":              "$nodes $is paused",
	"crash":              "$nodes crash$es",
	"restart":            "$nodes restart$s",
	"out-of-memory":      "$nodes has memory for only $1 requests at a time",
	"power-loss":         "$nodes lose$s power",
	"terminate":          "$nodes get$s SIGTERM",
	"errors":             "$nodes answer$s $1 of the calls with errors",
	"clog":               "The network interface of $nodes stalls",
	"load":               "The load grows to $1",
	"delay":              "Messages take $1 longer on $nodes",
	"jitter":             "Messages take up to $1 longer on $nodes",
	"loss":               "The network loses $1 of the messages on $nodes",
	"slow":               "$nodes $is slowed down $1",
	"stall":              "Goroutines stall for up to $1 on $nodes",
	"stall line":         "Goroutines stall for $1 at $line on $nodes",
	"clock drift":        "The clock drifts by $1 on $nodes",
	"clock jump":         "The clock jumps by $1 on $nodes",
	"disk sync-error":    "$1 of the syncs fail on the disk of $nodes",
	"disk read-error":    "$1 of the reads fail on the disk of $nodes",
	"disk write-error":   "$1 of the writes fail on the disk of $nodes",
	"disk torn-write":    "A crash can tear writes on the disk of $nodes",
	"disk sync-lies":     "The disk of $nodes reports syncs that it has not done",
	"disk delay":         "The disk of $nodes takes $1 longer for some operations",
	"bandwidth":          "The bandwidth falls to $1 on the links of $nodes",
	"hold":               "The network holds back all messages on $nodes",
	"duplicate":          "The network delivers $1 of the datagrams on $nodes twice",
	"reorder":            "Later messages overtake $1 of the datagrams on $nodes",
	"corrupt":            "The network damages $1 of the packets on $nodes",
	"disable":            "The program of $nodes is killed, and cannot start",
	"kill":               "The program of $nodes is killed",
	"wipe":               "$nodes crash$es, and the disk is erased",
	"clock strobe":       "The clock of $nodes jumps forth and back by $1",
	"disk full":          "The disk is full on $nodes",
	"disk slow":          "The disk is slowed down $1 on $nodes",
	"disk bit-rot":       "Bits flip in a file on the disk of $nodes",
	"disk read-mistake":  "$1 of the reads return wrong bytes from the disk of $nodes",
	"disk write-mistake": "$1 of the writes store wrong bytes on the disk of $nodes",
	"lookup-failure":     "Names cannot be resolved on $nodes",
	"errors first":       "$nodes answer$s calls with errors, up to $1 times",
	"connections":        "$nodes serve$s at most $1 calls at a time",
	"request delay":      "$requests reach $nodes $1 later",
	"request abort":      "$requests to $nodes lose their connections before they arrive",
	"reply abort":        "$requests to $nodes lose their connections before they are answered",
	"load ramp":          "The load begins to grow to $1",
	"cores":              "The number of cores falls to $1 on $nodes",
	"stress":             "Other programs keep cores of $nodes busy",
	"certificate-expiry": "The certificate of $nodes expires",
	"drop message":       "The network loses $message",
	"deliver message":    "The network delivers $message at once",
	"hold message":       "The network holds back $message",
	"reseed":             "Chance takes another course",
	"do":                 "An operator runs $command",
}

// effect says what a fault does.
func (d *draft) effect(f *fault) string {
	wording := effects[f.Name]
	target := f.Target.String()
	var nodes []string
	for _, name := range strings.Fields(target) {
		if !slices.Contains(nodes, name) { // a role and a name can select the same node
			nodes = append(nodes, name)
		}
	}
	text := os.Expand(wording, func(name string) string {
		switch {
		case name == "requests" && f.Word == "*":
			return "Requests"
		case name == "requests":
			return f.Word + " requests"
		case name == "line":
			return f.Word
		case name == "command":
			return f.Word + " " + target
		case name == "message":
			return d.message(f.Action)
		case name == "1":
			return f.Amounts[0].String()
		case name == "is" && (len(nodes) > 1 || target == "all"):
			return "are"
		case name == "s" || name == "es":
			if len(nodes) > 1 || target == "all" {
				return ""
			}
			return name
		case name == "is":
			return "is"
		case target == "all":
			return "all servers"
		case f.Target.Sep != "":
			return target
		case len(nodes) == 1 && strings.HasPrefix(wording, "$nodes"):
			if role := d.soleRole(nodes[0], f.Event-1); leads(role) {
				return nodes[0] + ", the " + role + ","
			}
		}
		return list(nodes)
	})
	if strings.HasPrefix(text, "all ") {
		text = "A" + text[1:]
	}
	if f.Name == "disk bit-rot" { // the damage stays, so an earlier one can be the cause
		if n := d.earlier(f); n > 0 {
			text += ", after " + record.Count(n, "such fault") + " there"
		}
	}
	return text + "."
}

// earlier counts the faults before one that did the same to the same nodes.
func (d *draft) earlier(f *fault) (n int) {
	for _, m := range d.report.Timeline {
		if m.Fault != nil && m.Fault.Began() && f.isSame(m.Fault) && m.Event < f.Event {
			n++
		}
	}
	return n
}

// message names the message that an event has sent: "18 (Write from n2 to n3)".
func (d *draft) message(move faults.Action) string {
	if m := move.Message; m.Nth > 0 {
		return "the " + m.String()
	} else if len(move.Amounts) == 0 {
		return "a message " + m.String()
	}
	send := uint64(move.Amounts[0].N)
	if e, ok := d.run.Event(send); ok && e.Kind == sim.KindSend {
		return fmt.Sprintf("message %d (%s from %s to %s)", send, messageName(&e), e.Node, e.Peer)
	}
	return fmt.Sprint("message ", send)
}

// wasHeld reports whether a fault held a message back before an event. Such a message is late, even if it is dropped
// afterwards because nobody waits for it any more.
func (t *telling) wasHeld(send, until uint64) bool {
	holds := func(f *fault) bool { return strings.HasPrefix(f.Name, "hold") && f.overlaps(send, until) }
	held := func(e *sim.Event) bool { return e.Kind == sim.KindHold && e.Message == send }
	return slices.ContainsFunc(faultsOf(t.report, nil), holds) && t.find(send, until, held) != nil
}
