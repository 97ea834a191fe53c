// Package checker decides whether the clients of a system saw consistent data, and explains
// violations. It does not depend on the simulator. Histories may come from a simulation, from a
// test of a real system, from Jepsen or from a file.
//
//	var rec checker.Recorder
//	op := rec.Call("client 1", "read", "x") // in any goroutine
//	op.OK(store.Read("x"))
//	...
//	checker.Require(t, rec.History(), checker.Linearizable{Model: checker.Register})
//
// A [Check] judges a [History] and returns a [Result] with one of three verdicts: ok, violated or
// unknown. Unknown never counts as ok.
//
//   - [Linearizable]: every operation takes effect at one moment between its call and its return. A
//     model defines the correct answers. Use one of the [Models], or write your own with
//     [NewModel].
//   - [BoundedStaleness]: no read returns a value that was overwritten too long ago.
//   - [Sessions]: the four session guarantees, such as read-your-writes.
//   - [Isolation]: transactions satisfy an isolation level, such as snapshot isolation.
//
// For tests that last for hours, [Linearizable.Stream] checks operations while they are recorded, and
// forgets those that no longer matter.
//
// # Outcomes
//
// If the client knows that an operation did not take effect, its outcome is failed, and checks
// ignore the operation. If the client never learned the result, for example because of a timeout,
// the outcome is unknown. Such an operation may take effect at any time after its call, or never.
// Its client may continue with other operations.
//
// # Explanations
//
// A [Violation] names the offending operation, which is the first one whose answer has no
// explanation. It lists the operations that contradict this answer and the answers that would have
// been possible. It also draws the operations around that time. For transactions, it names the
// anomaly and lists the shortest cycle of dependencies it found. [Violation.WriteHTML] writes an
// interactive picture. Both [Violation] and [Result] can be written as JSON.
//
// # The same verdict on every machine
//
// The limits of a check are numbers of steps and bytes instead of times: see [Limits]. So verdicts,
// explanations and pictures are the same in every run, unless a context is canceled.
//
// Most histories need few steps. If every written value is new, O(n log n) steps are enough, or a short
// search for sets from which elements are removed. Other histories need a long search. Operations
// with unknown outcome make it longer. Four rules keep it short without changing the verdict:
//
//   - All values that no operation compares with count as one value.
//   - If no answer depends on an operation with unknown outcome, it is ignored.
//   - If an answer shows the effect of such an operation, and no other operation can have caused
//     it, the operation took effect before this answer.
//   - Operations with unknown outcome and the same effect are tried only in the order of their
//     calls.
//
// # JSON lines
//
// [WriteJSONL] writes one operation per line, with these fields in this order:
//
//	client        text or whole number
//	op            text: the name of the operation
//	key           text; omitted if empty
//	input         value; omitted if null
//	output        value; omitted if null
//	call          nanoseconds
//	return        nanoseconds; omitted if the operation never returned
//	outcome       "ok", "failed" or "unknown"
//	node          text: the server that received the request; omitted if empty
//	error         text: the error that the client got instead of an answer; omitted if empty
//	call_event    number of the call among the events of the run; omitted if 0
//	return_event  the same for the return
//
// A value is null, true, false, a 64-bit whole number, a text or a list of values. Any other EDN
// value is written as {"edn": text}. The first line may be a header: {"history":1}. It can have
// these additional fields:
//
//   - operations: the number of operations, which reveals truncated files;
//   - untimed: true if call and return are positions instead of nanoseconds;
//   - skipped: the number of records that were not client operations;
//   - meta: an object of texts.
//
// An injected fault is a line such as {"nemesis":"crash n1","at":5000000000}. Explanations mention
// the last one before the offending operation returned.
//
// # EDN
//
// [Read] accepts Jepsen's histories. They contain one map per line, or a single vector or list of
// maps. Each map has the fields :process, :type, :f and :value, and optionally :time, :index and
// :key.
//
//   - The :type is :invoke, :ok, :fail or :info.
//   - The :value of an :ok is the answer, unless it repeats the argument. A write that completes with
//     another value is an error. Its answer, if it has one, belongs in :output.
//   - The order of the lines is the order of the events. Times are corrected to agree with it. Only
//     after the comments of [WriteEDN] are events with the same time concurrent.
//   - As in Elle, a transaction may leave out :f, :process and the nil of a read. If a file has no
//     invocations, each transaction happens at its line.
//   - [KeyRule] defines how keys are found.
//   - Events of the process :nemesis are counted and skipped. But explanations mention the last one,
//     if records have a :time.
//   - If any record lacks :time or has the time -1, the history is untimed. So it is if all times
//     are equal, or if they go back by more than 100 ms.
//   - The outcome is unknown after :info or without a completion. It is failed after :fail. But
//     :fail with :output false means that the operation was refused.
//   - Tags, metadata and other fields are ignored.
//
// [WriteEDN] writes the same format.
//
// # Jepsen's JSON
//
// [Read] also accepts these records as JSON objects, one per line or in an array, with fields such
// as "process" and "type".
//
// # Jepsen's log
//
// [Read] also accepts jepsen.log, with lines such as "INFO  jepsen.util - 0 :invoke :write 3", and
// history.txt, with lines such as "0 :invoke :write 3". It skips other lines.
//
// # Broken files
//
// Errors list up to twenty problems with file, line and column. A file that ends in the middle of a
// form is an error unless [ReadOptions] allow it. docs/reference/files.md lists the accepted encodings,
// and the limits of size and nesting.
package checker
