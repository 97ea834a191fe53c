package scenarios

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
)

// earn decides whether a run in which no check failed has earned its ok, and notes what it could not have shown.
func (r *Run) earn(rep *Report) {
	if r.driver != nil { // it judges itself
		return
	}
	missed, evidence := r.Faults.Missed(), r.evidence(rep)
	rep.Claims, rep.Untested = evidence.Claims, slices.Concat(r.blindSpots(rep), evidence.BlindSpots, missed)
	if rep.status != sim.OK {
		return
	}
	why := noneTested(rep.Checks, r.isSafety)
	rep.NotTested = why != ""
	if why != "" {
		why = "no safety check was tested: " + why
	}
	inVain := triedInVain(rep.Claims)
	if r.cutShort() {
		inVain = nil
	}
	if why != "" && len(inVain) > 0 {
		why += "; not tested: " + nameClaims(inVain)
	}
	if len(missed) > 0 && !r.cutShort() {
		why, rep.NotTested = missed[0], true
	}
	var keys map[string]bool
	if slices.ContainsFunc(rep.Checks, judgesAnswers) {
		if keys = r.unreadable(); len(keys) == 0 {
			keys = r.brokenKeys()
		}
	}
	if len(keys) > 0 {
		why = fmt.Sprintf("acknowledged data could never be read again: the last reads failed, and %s stayed unread",
			record.Count(len(keys), "written key"))
		// With time to recover, the system is to blame. Then even one such seed fails a sweep.
		if rep.NotTested = r.Scenario.Settle < r.Scenario.Workload.Timeout; rep.NotTested {
			why += "; a longer settle gives the system time to recover"
		}
	}
	if all, _ := r.Workload.Unread(); all && why == "" {
		why = "no last read succeeded, so lost data would not show"
	}
	if evidence.Unknown != "" {
		why, rep.NotTested = evidence.Unknown, false
	}
	if why == "" {
		rep.doubt = r.doubt(rep)
	}
	if why == "" && len(inVain) > 0 {
		why, rep.NotTested = "not tested: "+nameClaims(inVain), true
		rep.partly = len(untested(rep.Claims)) < len(rep.Claims)
	}
	if why != "" {
		rep.status, rep.Status, rep.Reason = sim.Unknown, sim.Unknown.String(), why
	}
}

func (r *Run) isSafety(res Result) bool { return !r.Scenario.System.check(res.Check).Liveness }

// judgesAnswers reports whether a check compares the answers that clients got.
func judgesAnswers(res Result) bool { return res.History != nil }

// sawAllWrites reports whether a check has found the acknowledged writes inside the servers, which needs no reads.
func (r *Run) sawAllWrites(rep *Report) bool {
	return slices.ContainsFunc(rep.Checks, func(res Result) bool {
		return res.Verdict == checker.OK && res.Chances != nil && r.Scenario.System.check(res.Check).Lost != nil
	})
}

// noneTested lists the chosen checks with their reasons. It returns "" if one of them is ok, or if there is none.
func noneTested(results []Result, chosen func(Result) bool) string {
	const most = 3
	var list []string
	for _, res := range results {
		if !chosen(res) {
			continue
		}
		if res.Verdict == checker.OK {
			return ""
		}
		list = append(list, fmt.Sprintf("%s (%s)", res.Check, res.Reason))
	}
	if len(list) > most {
		return fmt.Sprintf("%s and %d more", strings.Join(list[:most], ", "), len(list)-most)
	}
	return strings.Join(list, ", ")
}

// Blind spots that keep a run out of a proof.
const (
	noAnswer     = "no operation succeeded, so the checks judged no answer"
	noCheck      = "no check judged an answer"
	noHit        = "no fault had an effect"
	noReadAcross = "no write from before a crash was read after it, so lost data would not show"
)

// blindSpots says what the run could not have shown, besides the checks that were not tested.
func (r *Run) blindSpots(rep *Report) []string {
	if !slices.ContainsFunc(rep.Phases, func(p Phase) bool { return p.OK > 0 }) {
		return []string{noAnswer}
	}
	var list []string
	if len(rep.Checks) == 0 {
		list = append(list, noCheck)
	}
	if rep.hitNothing() {
		list = append(list, noHit)
	}
	if all, servers := r.Workload.Unread(); !all && len(servers) > 0 {
		list = append(list, "the last reads did not get through "+strings.Join(servers, ", ")+", so data lost only there would not show")
	}
	if rep.Outage > rep.At/2 {
		list = append(list, "no client got an answer for most of the run")
	}
	tested := func(res Result) bool { return judgesAnswers(res) && res.Verdict == checker.OK }
	if rep.status == sim.OK && slices.ContainsFunc(rep.Checks, tested) && !r.sawAllWrites(rep) && r.hidesLoss() {
		list = append(list, noReadAcross)
	}
	for _, role := range r.Scenario.System.Roles {
		served := slices.ContainsFunc(rep.Served, func(s Served) bool { return s.By == role.Name })
		if role.Serves != nil && role.Serves(r.Cluster.Values) && !served {
			list = append(list, "no operation was answered by "+role.Name)
		}
	}
	return list
}

// doubt says why a run that is ok does not count for a proof, or returns "".
func (r *Run) doubt(rep *Report) string {
	s := r.Scenario
	isSaved := func(res Result) bool { return res.Check == s.Check }
	why := noneTested(rep.Checks, isSaved)
	if !r.sawAllWrites(rep) {
		why = cmp.Or(why, noneTested(rep.Checks, judgesAnswers))
	}
	if why != "" {
		return "no chance to fail: " + why
	}
	matters := func(res Result) bool {
		return res.Verdict == checker.OK &&
			(r.isSafety(res) || isSaved(res) || res.Check == objectives.Name || r.Workload.Model() == "")
	}
	switch {
	case !slices.ContainsFunc(rep.Checks, matters):
		return noCheck
	case (len(r.faults) > 0 || s.Storm != nil) && len(rep.Idle) >= rep.Actions:
		return noHit
	case !rep.storm && len(rep.Idle) > 0:
		return rep.Idle[0]
	case slices.Contains(rep.Untested, noReadAcross) && (s.Check == "" || s.Check == linearizable.Name):
		return noReadAcross
	case slices.Contains(rep.Untested, noAnswer) && s.Check == "":
		return noAnswer
	}
	return ""
}

// onlyReads reports whether an operation stores nothing.
func onlyReads(op *checker.Operation) bool { return op.Op == "read" || op.Op == "dequeue" }

// showsData reports whether the answer to an operation contains stored data.
func showsData(op *checker.Operation) bool {
	if op.Op == "txn" {
		read, _ := keysOf(op)
		return len(read) > 0
	}
	return onlyReads(op) || op.Op == "add-and-get"
}

// unreadable returns the keys whose acknowledged writes nobody has read since the faults ended, if the
// clients gave up reading.
func (r *Run) unreadable() map[string]bool {
	ops := r.Workload.Ops()
	last := len(ops) - 1
	for last >= 0 && !showsData(&ops[last]) {
		last--
	}
	if r.cutShort() || last < 0 || !failed(&ops[last]) {
		return nil
	}
	readsAtEnd := r.Scenario.System.kind(r.Scenario.Workload.Kind).Last != ""
	unread := map[string]bool{}
	if r.follower.forgot() { // the writes may be forgotten
		unread[ops[last].Key] = true
	}
	for i := range ops {
		op := &ops[i]
		switch late := time.Duration(op.Call) >= r.Scenario.Run; {
		case failed(op):
		case late && showsData(op):
			delete(unread, op.Key)
		case !onlyReads(op) && (readsAtEnd || !late):
			unread[op.Key] = true
		}
	}
	return unread
}

// hidesLoss reports whether servers crashed, but no read would have shown it if they had lost their data.
func (r *Run) hidesLoss() bool {
	ops, model := r.Workload.Ops(), r.Workload.Model()
	stores := model != "" && model != "lock" || len(ops) > 0 && ops[0].Op == "txn"
	if !stores || r.follower != nil && r.follower.readAcross {
		return false
	}
	return len(r.crashes()) > 0 && !r.readAcrossCrash(ops)
}

// stopping are the faults that take the memory of a node.
var stopping = []string{"crash", "kill", "disable", "terminate", "out-of-memory", "power-loss", "wipe", "restart"}

// crashes returns the times at which faults took the memory of a server. At the start, it has none.
func (r *Run) crashes() []time.Duration {
	var times []time.Duration
	isServer := func(name string) bool {
		n := r.World.Lookup(name)
		return n != nil && !n.Client()
	}
	for _, e := range r.Faults.Log() {
		stops := e.Began() && slices.Contains(stopping, e.Action.Name)
		if stops && e.At > 0 && slices.ContainsFunc(e.Nodes, isServer) {
			times = append(times, e.At)
		}
	}
	return times
}

// readAcrossCrash reports whether a client read, after a crash, what had been acknowledged before it.
// In a register, the next write hides a loss. In a queue, a backlog hides the loss of the latest elements.
func (r *Run) readAcrossCrash(ops []checker.Operation) bool {
	type write struct {
		key   string
		value checker.Value // of a register
	}
	overwrites := strings.HasSuffix(r.Workload.Model(), "register")
	crashes := r.crashes()
	acknowledged := map[write]time.Duration{}
	enqueued := map[checker.Value]int64{}
	for i := range ops {
		op := &ops[i]
		if op.Op == "enqueue" {
			enqueued[op.Input] = op.Call
		}
		if failed(op) || op.Output == checker.Bool(false) {
			continue
		}
		read, written := keysOf(op)
		var seen, stored checker.Value
		shown := op.Call // the answer shows the state up to this time
		switch {
		case op.Op == "cas":
			if pair, _ := op.Input.Elems(); len(pair) == 2 {
				read, seen, stored = written, pair[0], pair[1]
			}
		case overwrites:
			seen, stored = op.Output, op.Input
		case op.Op == "dequeue" && !op.Output.IsNil():
			shown = enqueued[op.Output]
		}
		for _, key := range read {
			at, ok := acknowledged[write{key, seen}]
			if next, _ := slices.BinarySearch(crashes, at); ok && next < len(crashes) && crashes[next] <= time.Duration(shown) {
				return true
			}
		}
		for _, key := range written {
			if w := (write{key, stored}); overwrites || acknowledged[w] == 0 {
				acknowledged[w] = time.Duration(op.Return)
			}
		}
	}
	return false
}
