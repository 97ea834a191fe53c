// Package faults breaks a simulated cluster: partitions, crashes, packet loss, slow disks,
// wrong clocks.
//
// A [Fault] is a line of text, and the same fault as a Go value:
//
//	at 5s for 5s: isolate leader
//	at 15s for 4s: partition majority | minority
//	at 5s for 3s: crash leader
//
// [Parse] reads such a line, and the value prints as the line again. The faults of a failed
// run can therefore be pasted into the next one.
//
// A [Schedule] is the list of faults of a run. Install it in a [Cluster] before the run. The
// [Plan] that this returns knows which faults are active, and has a log.
//
// # When a fault happens
//
// The part before the colon says when the fault begins, ends and repeats. All times are virtual.
//
//	at 5s                 begins at this time of the run
//	after no leader       begins once no node has this role, but not before the time of "at"
//	for 3s                ends after this duration; without it, the fault stays
//	every 10s             repeats at this interval; without "at", the first time is at 10s
//	times 3               limits the number of repetitions
//	until 60s             ends the fault and its repetitions at this time of the run
//	until no leader       ends them once no node has this role
//
// A link that flaps, and a rolling restart of five nodes:
//
//	at 5s for 250ms every 500ms until 15s: cut leader -> random 1
//	every 2s times 5: restart next
//
// # Moments
//
// After the words "after" and "until", a moment can replace a role:
//
//	after n1 sends MsgVoteResp: crash n1            also: receives
//	after leader writes wal for 1s: crash there     before the sync; also: reads, syncs, renames, removes
//	after n1 changes 17 times: power-loss n1        any disk operation except a read
//	after any boots for 2s: isolate there           after a restart of any server
//	after n1 logs compacting: kill n1               a line that contains this word
//	after n1 reaches flushed: pause n1              the code calls p.Moment("flushed")
//
// The name is optional, and can be a pattern. "there" is the node that had the moment. After a message, the fault
// begins when the node's code next blocks or returns. At a disk operation, a line or a named moment, it
// begins before the next statement. [Plan.Missed] reports moments that never came.
//
// # What happens
//
// After the colon comes an action, such as "crash n1". The [Catalog] lists all actions with
// their syntax and an example. Actions can be combined. Forms higher in this list bind tighter:
//
//	crash n1 for 3s                         ends after this duration
//	crash n1 until no leader                ends once a condition holds
//	after 2s crash n1                       waits first; also for a condition: after leader
//	pick crash n1 or pause n1               one of them, at random
//	crash n1 and pause n2                   both, at the same instant
//	crash n1 for 3s then crash n2 for 3s    the second when the first has ended or, if it has no
//	                                        end, has begun
//	(crash n1 and pause n2) for 3s          parentheses make one action of several
//
// # What is affected
//
// An action affects nodes, links or groups of nodes. A link is "a -> b" for one direction or
// "a <-> b" for both, and "a" alone means all links of a, including those to clients. Groups are
// separated by a bar: "a b | c". Nodes are selected by
//
//	n1 n2                    their names
//	leader                   a role, as it is when the action begins
//	all, clients, everyone   the servers, the clients, or both
//	majority, minority       two random parts of the servers, with the leader in the minority
//	random 2                 random servers; also: random 2 of followers, and random at most 2 of
//	                         zone=a, which picks all of them if there are fewer
//	random 50%               this share of the servers, rounded up; also: random up to 50%, which
//	                         picks at least one
//	rest                     the servers that the action does not select otherwise
//	next                     a different server at each repetition, in turn
//	zone=a, site=eu          a label, or the site of the node; zone!=a selects the other nodes, and
//	                         zone=* all nodes that have this label
//	n?, c*                   a pattern: ? is any character, * any text
//	zone=a&followers+n1      an intersection (&) or a union (+) of such sets; & binds tighter
//	there                    the target of the previous action, as in
//	                         "loss 5% random 1 -> rest and delay 9ms there"
//	active                   the servers that the action can affect: for a disk fault those that
//	                         use their disk, for a cut those that exchange messages
//	n1&active                n1, if the action can affect it
//
// A random selection avoids the nodes that the action already selects, if enough other nodes remain.
//
// A move is a fault that acts on one message. It names the message's kind, sender and receiver. A count such as
// "3rd" starts at the beginning of the run. Without a count, the move acts on the next such message:
//
//	at 5s: drop message 3rd Vote from n1 to n2
//	at 5s for 2s: hold message Vote from n1 to n2
//
// If the message has not been sent yet, the move waits for it. If it has arrived already, or is
// not sent before the fault ends, the move is skipped and the report says so. The kind is the
// name that traces show, with escapes as in a URL. The players write moves, and storms never
// draw them.
//
// Releases up to 0.3 wrote the number of the event that sent the message: "drop message 8112".
// That still runs, with a warning unless the run is the saved one.
//
// # Randomness
//
// The random choices of a fault depend on the seed, its actions and its beginning, but not on
// other faults. Adding a fault therefore changes nothing before it begins, and ending it earlier
// changes nothing before that end.
//
// # Overlapping faults
//
// The end of one fault never undoes another. A link that two faults cut works again when both
// have ended, and a node that two faults crashed boots when the second one ends. Delays add up,
// slowdowns multiply, and of several limits the strictest applies.
//
// # Storms
//
// A [Storm] draws a random schedule from the seed, within a [Budget]: what the system claims to
// survive. At no instant do its faults exceed the budget, even where they overlap. Each seed uses
// some of the [Families] of faults. Low seeds draw few faults, and most faults begin soon after
// another one has begun or ended. If the system has run before the storm is drawn, the storm has no
// kind of fault that would have had no effect, such as a clock jump where no server reads a clock.
//
// A dense storm draws its faults during the run, several a second, and aims many of them at moments.
//
// # Errors
//
// Parse reports mistakes in a line, with columns and the line that was probably meant.
// [Fault.Check] reports what is impossible in a cluster before the run begins, such as an unknown
// name or "random 4" of 3 servers. Some problems appear only during the run. They are
// events, and stand in [Plan.Log], for example "skipped isolate leader: no leader".
package faults
