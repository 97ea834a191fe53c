scenario: risks
users: {web.page: 40/s, web.buy: 10/s}
defaults: {replicas: 2, timeout: 300ms, tries: 3, budget: none}
services:
  web:
    timeout: 3s
    tries: 1
    page: [1ms, catalog.list and ads.pick else skip]
    buy: [1ms, stock.count]
  catalog: {list: [2ms, stock.count]}
  ads: {timeout: 50ms, tries: 1, pick: [4ms]}
  stock: {replicas: 1, count: [8ms]}
objectives: [failed < 1% during after]
faults: ["at 5s for 1s: kill ads"]
