scenario: my-shop
users: {web.page: 100/s}
defaults: {replicas: 2, timeout: 300ms, tries: 3, budget: none}
services:
  web: {page: [2ms, catalog.list]}
  catalog: {list: [5ms, stock.count]}
  stock: {count: [10ms]}
storm:
  budget: {slow: 10x, down: 1}     # what the shop must survive
  faults: 1-3
  for: 500ms-2s
run: 10s
settle: 10s
