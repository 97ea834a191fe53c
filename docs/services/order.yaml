scenario: order
compose: compose.yaml
http:
  get: POST :8080/order
  post: POST :8080/order
always:
  charged at most once: SELECT order_id, count(*) FROM charges GROUP BY 1 HAVING count(*) > 1
workload: {clients: 3, every: 200ms}
storm: {dense: true, budget: {down: 1, loss: 10%, delay: 200ms}, for: 100ms-2s}
run: 5s
