package record

import (
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/internal/base/words"
	"github.com/orrery-sim/orrery/sim"
)

// headlines has the wording for each kind of event. value returns the words that stand for $names.
var headlines = map[sim.Kind]string{
	sim.KindNone:    "the run starts",
	sim.KindBoot:    "$node starts",
	sim.KindCrash:   "$node crashes",
	sim.KindPause:   "$node is paused",
	sim.KindResume:  "$node resumes",
	sim.KindSpawn:   "process $text starts",
	sim.KindExit:    "process $process ends",
	sim.KindKill:    "process $process is killed",
	sim.KindWake:    "$process returns from $text after $took",
	sim.KindTimer:   "a timer fires on $node",
	sim.KindSend:    "$node sends $message to $peer",
	sim.KindDeliver: "$node receives $message from $peer",
	sim.KindDrop:    "$subject from $peer to $node dropped: $text",
	sim.KindHold:    "$subject from $peer to $node held back",
	sim.KindRefuse:  "$subject from $peer refused by $node",
	sim.KindRetry:   "$subject from $peer to $node retransmitted",
	sim.KindBreak:   "connection from $node to $peer broken: $text",
	sim.KindCut:     "link from $node to $peer cut",
	sim.KindMend:    "link from $node to $peer works again",
	sim.KindDegrade: "link from $node to $peer degraded: $effect",
	sim.KindRestore: "link from $node to $peer no longer degraded: $effect",
	sim.KindHeld:    "link from $node to $peer holds messages back",
	sim.KindRelease: "link from $node to $peer delivers the messages it held back",
	sim.KindLink:    "link from $node to $peer set: $text",
	sim.KindClock:   "$node clock: $text",
	sim.KindWork:    "$process computes for $work",
	sim.KindWorkEnd: "$process finishes computing after $took",
	sim.KindDisk:    "$node disk: $text",
	sim.KindDiskEnd: "$node disk: $text done after $took",
	sim.KindNote:    "$node: $text",
	sim.KindSpan:    "$node starts $text",
	sim.KindSpanEnd: "$node finishes $text: $outcome",
	sim.KindAct:     "$text",
	sim.KindFail:    "check failed: $text",
	sim.KindCores:   "$node now has $cores",
	sim.KindSpeed:   "$node runs at $speed of full speed",
	sim.KindImpair:  "$node: $text",
	sim.KindSignal:  "$node gets SIGTERM and $work to finish",
}

// wording returns the wording for an event.
func wording(e *sim.Event) string {
	switch {
	case e.Kind == sim.KindBoot && e.Arg > 1:
		return "$node restarts"
	case e.Kind == sim.KindCrash && e.Text == sim.EndKilled:
		return "the program on $node is killed"
	case e.Kind == sim.KindCrash && e.Text == sim.EndOutOfMemory:
		return "the program on $node runs out of memory and is killed"
	case e.Kind == sim.KindCrash && e.Text == sim.EndExited:
		return "the program on $node exits"
	case e.Kind == sim.KindWake && e.Call != 0:
		return "call from $node to $peer times out after $took"
	case e.Kind == sim.KindSend && e.Answer:
		return "$node replies to $peer with $message"
	case e.Kind == sim.KindMend && e.Arg > 0:
		return "link from $node to $peer still cut by $cuts"
	case e.Kind == sim.KindDiskEnd && e.Body != nil:
		return "$node disk: $text failed: $message"
	}
	return headlines[e.Kind]
}

// value returns the value of a name in a wording.
func value(e *sim.Event, name string) string {
	switch name {
	case "node":
		return e.Node
	case "peer":
		return e.Peer
	case "text":
		return e.Text
	case "process":
		if e.Proc == "" {
			return e.Node
		}
		return e.Proc
	case "message":
		return label(e.Body)
	case "subject":
		if name, _ := describe(e.Body); name != "" {
			return name
		}
		return "message"
	case "took":
		return Duration(e.At - e.Since)
	case "work":
		return Duration(time.Duration(e.Arg))
	case "outcome":
		return outcome(e)
	case "cuts":
		return Plural(int(e.Arg), "other fault")
	case "cores":
		cores, _ := strconv.Atoi(e.Text)
		return Plural(cores, "core")
	case "speed":
		speed, _ := strconv.ParseFloat(e.Text, 64)
		return fmt.Sprintf("%.3g%%", float64(100*speed))
	case "effect":
		if rest, same := strings.CutPrefix(e.Text, "0s, "); same {
			return rest
		}
		return "+" + e.Text
	}
	return "$" + name
}

// Headline says what happened in an event, such as "n3 receives MsgVoteResp from n5".
func Headline(e *sim.Event) string {
	text := os.Expand(wording(e), func(name string) string { return value(e, name) })
	return strings.TrimSuffix(text, ": ")
}

// Sentence is [Headline] with the content of the message, if the event sends or delivers one.
func Sentence(e *sim.Event) string {
	text := Headline(e)
	if e.Kind == sim.KindSend || e.Kind == sim.KindDeliver {
		if _, content := describe(e.Body); content != "" && content != label(e.Body) {
			return text + ": " + content
		}
	}
	return text
}

// Line returns an event as a line of a trace: number, time, sentence and cause.
func Line(e *sim.Event) string {
	line := fmt.Sprintf("%6d %4d.%06ds  %s", e.Number, e.At/time.Second, e.At%time.Second/time.Microsecond, Sentence(e))
	if e.Cause != 0 {
		line += fmt.Sprintf("  (by %d)", e.Cause)
	}
	return line
}

// outcome returns how an operation of a client ended.
func outcome(e *sim.Event) string {
	text, output := e.Field("outcome"), e.Field("output")
	if text == "unknown" {
		text = "timed out"
	}
	if output != "" && output != "nil" {
		text += ", " + output
	}
	return text
}

// Plural returns a number with its noun: "no message", "1 message", "2 messages".
func Plural(n int, noun string) string {
	if n == 0 {
		return "no " + noun
	}
	return Count(n, noun)
}

// Count returns a number with its noun: "0 entries", "1 entry", "2 entries".
func Count(n int, noun string) string { return words.Count(n, noun) }

// Duration returns a duration with three digits, such as "4.95ms".
func Duration(d time.Duration) string {
	digit := time.Nanosecond // the smallest of the three
	for digit < 10*time.Millisecond && max(d, -d) >= 1000*digit {
		digit *= 10
	}
	return d.Round(digit).String()
}
