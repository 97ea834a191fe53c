scenario: queue
shows: A payment waits behind others although the bank is not always busy.
users: {bank.pay: 100/s}
services:
  bank: {pay: [exponential 8ms]}
run: 60s
lesson:
  title: Waiting in line
  steps:
    - story: A bank needs 8 ms for a payment, on average. 100 payments arrive in a second, so it works for 800 of 1,000 ms.
      ask: How long does a payment take, on average?
      choices:
        - About 8 ms, because the bank has time to spare
        - About 10 ms
        - More than 24 ms: avg > 24ms
      answer: It took {avg}.
      why: Payments do not arrive one by one. Most of them find others in front of them.
    - story: Now the bank has a second core.
      knobs: {services.bank.cores: 2}
      ask: How long does a payment take?
      choices:
        - Half as long
        - Less than a third of that: avg < 14ms
      answer: It took {avg}.
      why: With two cores, hardly any payment finds both of them busy.
  remember: A server that is busy for 80% of the time makes people wait.
