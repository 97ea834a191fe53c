package queue

import "github.com/orrery-sim/orrery/checker"

// Event is what producers send.
type Event struct {
	Key   string
	Value checker.Value
}

// String returns a text such as "k7=12".
func (e Event) String() string { return e.Key + "=" + e.Value.String() }

// Record is an entry of a broker's logs: an event, or in the log of positions, a position that a consumer has committed.
type Record struct {
	Event
	Partition, Next int
}

// Produce sends an event to any broker. The answer is true.
type Produce struct{ Event }

// sequence numbers the events of a producer from 1. A retry has the number of the first attempt.
type sequence struct{ Producer, Number int }

// numbered is a Produce of an idempotent producer.
type numbered struct {
	Event
	Sequence sequence
}

// TraceName names it like the request without a number.
func (numbered) TraceName() string { return "Produce" }

// logged is a Record with its number. So the numbers are replicated, and every new primary knows them.
type logged struct {
	Record
	Sequence sequence
}

// deadLetter adds an event to the dead-letter queue, with its partition and the position after it. The answer is true.
type deadLetter struct{ Record }

// TraceName returns the name in traces.
func (deadLetter) TraceName() string { return "DeadLetter" }

// Join asks the coordinator for partitions, and is a consumer's heartbeat. The answer is an Assignment.
type Join struct{ Consumer string }

// Assignment lists the partitions of a consumer. Each change of the group leads to a new generation.
type Assignment struct {
	Generation uint64
	Partitions []int
	Next       []int // position in each partition
}

// Fetch asks for the events of a partition after a position. The answer is a Batch.
type Fetch struct{ Partition, After int }

// Batch is a part of a partition.
type Batch struct {
	Events []Event
	Next   int // the position after them
}

// Commit moves the position of the group in a partition. The answer is true.
type Commit struct {
	Generation      uint64
	Partition, Next int
}

// Store sends the results of a batch to the database. The answer is the position that it expects next.
type Store struct {
	Partition, After int
	Batch
}
