scenario: invoice
compose: compose.yaml
http:
  get: POST :8080/invoice/sales
  post: POST :8080/invoice/sales
always:
  numbers are unique: SELECT series, number FROM invoices GROUP BY 1, 2 HAVING count(*) > 1
workload: {clients: 3, every: 200ms}
storm: {dense: true, budget: {down: 1, loss: 10%, delay: 200ms}, for: 100ms-2s}
run: 5s
