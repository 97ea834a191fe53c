name: retries
title: Timeouts and retries
text: |
  A caller that hears nothing cannot tell a lost request from a lost answer, or a dead server from a slow one. A timeout ends the
  waiting, and a retry tries again. That gives at-least-once delivery, so the request may be carried out twice. Only an idempotent
  request, whose repetition changes nothing, is safe to retry. Retries also add load when a system can least afford it.
paper: Birrell and Nelson, "Implementing Remote Procedure Calls", 1984.
lessons:
  - {run: app/retry-storm, about: "Retries on every layer cause a metastable failure, and a retry budget ends it."}
  - {run: app/fan-out, about: "A request that waits for many servers suffers from their tail latency."}
  - {run: devices/herd, about: "Exponential backoff with jitter prevents a thundering herd."}
watch:
  title: a remote procedure call
  text: A customer buys something. The shop calls the payment service, and waits for its answer.
  follows: shop.buy
  scenario: &shop |
    scenario: retries-break
    users: {shop.buy: 1 users}
    defaults: {timeout: 100ms, tries: 3, budget: none}
    services:
      shop: {timeout: 2s, tries: 1, buy: [2ms, payment.charge]}
      payment: {charge: [once, 5ms]}
    mutant: retries-once
    workload: {every: 300ms}
    checks: [at-most-once]
    run: 650ms
    settle: 200ms
  says:
    shop.buy: The customer's request goes to the shop.
    payment.charge: The shop calls the payment service, and starts a timer.
    payment.charge reply: The card is charged. The shop knows that only when this answer arrives.
    shop.buy reply: The shop confirms the purchase.
  end: Each call is two messages, and each of them can get lost.
break:
  goal: charge a customer twice in one move
  text: The shop waits 100 ms for the payment service. Then it tries again, although a charge is not idempotent.
  scenario: *shop
  check: at-most-once
  moves: 1
  hint: Let the payment service do its work. What would the shop do if it never learned of that?
  why: To the shop, a late answer looks like a lost request. An idempotency key would let the payment service recognise the retry.
fix:
  goal: hide a server that hangs
  text: |
    The stock service needs about 20 ms for a request. One of its replicas hangs for three seconds. Fewer than 1% of the pages may
    fail, and 99% must take less than half a second.
  budget: 2
  scenario: |
    scenario: retries-fix
    users: {web.page: 60/s}
    defaults: {budget: none}
    services:
      web: {timeout: 3s, tries: 1, page: [1ms, stock.count]}
      stock: {replicas: 3, timeout: 2s, tries: 1, count: [1ms, wait lognormal 20ms 0.4]}
    workload: {timeout: 3s}
    faults: ["at 1s for 3s: pause stock-1"]
    objectives: [failed < 1%, p(99) < 500ms]
    checks: [objectives]
    run: 5s
    settle: 0s
  choices:
    - name: timeout
      options:
        - {label: 2 s, knobs: {services.stock.timeout: 2s}}
        - {label: 600 ms, knobs: {services.stock.timeout: 600ms}}
        - {label: 100 ms, knobs: {services.stock.timeout: 100ms}}
        - {label: 15 ms, knobs: {services.stock.timeout: 15ms}}
    - name: tries
      options:
        - {label: "1", knobs: {services.stock.tries: 1}}
        - {label: "2", cost: 1, knobs: {services.stock.tries: 2}}
        - {label: "3", cost: 2, knobs: {services.stock.tries: 3}}
    - name: replicas
      options:
        - {label: "3", knobs: {services.stock.replicas: 3}}
        - {label: "5", cost: 2, knobs: {services.stock.replicas: 5}}
  why: The timeout is longer than a healthy answer and shorter than the users' patience, and the retry goes to another replica.
price:
  title: what an answer in time costs
  text: The same replica hangs. Retries turn failures into slower successes, and into more messages.
  columns:
    - {label: one try, knobs: {services.stock.timeout: 100ms, services.stock.tries: 1}}
    - {label: three tries, knobs: {services.stock.timeout: 100ms, services.stock.tries: 3}}
  rows:
    - {label: requests that succeed, measure: available}
    - {label: slowest success, measure: max-latency}
    - {label: messages per request, measure: messages-per-operation}
