name: queues
title: Queues and overload
text: |
  A queue lets a producer go on while consumers are slow or down. It turns overload into lag, and cannot remove it. A consumer that
  stores its offset before its work gives at-most-once delivery, and after its work at-least-once. Exactly-once processing needs an
  idempotent producer, and a consumer that stores offset and result in one transaction.
paper: Kreps, Narkhede and Rao, "Kafka, a Distributed Messaging System for Log Processing", 2011.
lessons:
  - {run: queue/consumer-crashes, about: "When a consumer stores its offset decides between at-most-once, at-least-once and exactly-once."}
  - {run: jobs/slow-disk, about: "Speculative execution keeps a straggler from delaying a whole job."}
watch:
  title: an event from producer to consumer
  text: A producer sends an event to a broker. A consumer polls the broker for new events.
  follows: send
  after: 38ms
  hide: [Join, Join reply]
  scenario: &queue |
    scenario: queues-break
    system: queue
    nodes: 1
    knobs: {partitions: 1, replication: 1, min-in-sync: 1, consumers: 1, idempotent: false, timeout: 100ms, poll: 100ms}
    workload: {kind: events, clients: 1, keys: 1, every: 300ms}
    checks: [once]
    run: 650ms
    settle: 1s
  says:
    Produce: The producer sends its event. The broker appends it to the log of a partition.
    Produce reply: The event is on the disk, and the producer goes on.
    Store: The consumer asks its database for its offset. After its work, it stores the results together with the new offset.
    Fetch: The consumer asks for the events from its offset on.
  end: The producer had its answer long before the event was processed.
break:
  goal: get an event processed twice in one move
  text: The consumer stores its offset together with its results. But the producer does not number its events.
  scenario: *queue
  hide: [Join, Join reply, Store, Store reply, Fetch, Fetch reply]
  check: once
  moves: 1
  hint: The consumer makes no mistake here. Can the same event get into the log twice?
  why: The producer's retry looked like a new event. With sequence numbers, the broker would have recognised it.
fix:
  goal: process each order of a peak once
  text: |
    Orders arrive four times as fast for two seconds, while consumers crash and a broker is cut off. Each acknowledged order must
    be processed once.
  budget: 4
  scenario: |
    scenario: queues-fix
    system: queue
    knobs: {delivery: at-most-once, idempotent: false, acks: one, session: 300ms, silence: 300ms}
    workload: {kind: events, clients: 4, keys: 20, every: 100ms}
    faults: ["at 1s for 2s: load 4x", "at 1500ms for 300ms every 700ms until 3s: crash random 1 of consumers", "at 2s for 1s: isolate n1"]
    checks: [acknowledged-events, processed, once]
    run: 4s
    settle: 2s
  choices:
    - name: consumers store the offset
      options:
        - {label: first, knobs: {delivery: at-most-once}}
        - {label: last, knobs: {delivery: at-least-once}}
        - {label: with the result, cost: 2, knobs: {delivery: exactly-once}}
    - name: producers number events
      options:
        - {label: "no", knobs: {idempotent: false}}
        - {label: "yes", cost: 1, knobs: {idempotent: true}}
    - name: an event waits for
      options:
        - {label: one broker, knobs: {acks: one}}
        - {label: all in sync, cost: 1, knobs: {acks: all}}
    - name: consumers
      options:
        - {label: "2", knobs: {consumers: 2}}
        - {label: "4", cost: 2, knobs: {consumers: 4}}
  why: Each of the three steps from producer to result can lose or repeat an order, so each needs its own guarantee.
price:
  title: what a queue without limit costs
  text: For two seconds, a service gets twice the load that it can serve. It can queue all requests, or shed those that find its queue full.
  scenario: |
    scenario: queues-price
    users: {api.order: 80/s}
    services:
      api: {timeout: 10s, tries: 1, order: [10ms]}
    workload: {timeout: 10s}
    faults: ["at 1s for 2s: load 2.5x"]
    run: 8s
    settle: 0s
  columns:
    - {label: queue all, knobs: {services.api.queue: 100000}}
    - {label: shed load, knobs: {services.api.queue: 10}}
  rows:
    - {label: requests that succeed, measure: available}
    - {label: slowest success, measure: max-latency}
