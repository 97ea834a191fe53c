// Package queue is a message queue with partitions and consumer groups, as in Kafka. Its consumers
// store their results in a database.
//
// Producers are the clients. They send events, for example orders. The key of an event decides on
// its partition, so events with the same key stay in order.
//
// # Promises
//
//	Q1  No acknowledged event is lost.                           acknowledged-events
//	Q2  Every acknowledged event is processed, or else is in     processed
//	    the dead-letter queue and has no effect.
//	Q3  No event is processed twice.                             once
//	Q4  Events with the same key are processed in order.         ordered
//
// They depend on knobs:
//
//	Q1  needs acks=all, flush=true, and unclean=false
//	Q2  needs Q1, delivery=at-least-once or exactly-once, and with poison, dead-letters=true
//	Q3  needs Q1, delivery=at-most-once or exactly-once, and idempotent=true
//	Q4  needs Q1, and delivery=at-least-once or exactly-once; only the first effect of an event counts
//
// # Messages
//
// All are calls.
//
//	Produce        producer to any broker, which forwards it
//	Join           consumer to coordinator: a heartbeat that asks for partitions
//	Fetch, Commit  consumer to broker: take events, and store the position after them
//	DeadLetter     consumer to broker: put this event aside
//	Store          consumer to database
//
// Brokers replicate their partitions with the messages of package insync.
//
// # How it works
//
// Brokers. An event is acknowledged when all copies of its partition that are in sync have it. Consumers see
// only such events.
//
// Producers. Each numbers its events, and the numbers are in the log. A broker acknowledges a retry without
// appending it again, however late it comes. It refuses an event that a later one has overtaken.
//
// Dead letters. After max-attempts, a consumer appends a poisoned event to a replicated log of its own. Only then
// does its position move past the event.
//
// Consumers. Each partition belongs to one consumer. If a consumer is silent for the time session, the others
// get its partitions. A generation number keeps the old consumer from moving the position. A busy consumer
// sends heartbeats in the background.
//
// Exactly once. The database stores the position together with the results, and rejects a batch that does not begin
// there.
//
// # What it survives
//
//   - Crashes, restarts and power losses, also of consumers and of the database.
//   - Messages that are lost or delayed, and partitions.
//   - Clocks that are wrong.
//
// # What it does not survive
//
//   - Disks that lose synced data.
package queue
