groups:
  - name: test
    rules:
      - alert: Down
        expr: up == 0
        for: 1s
