# Prometheus with the metrics of runs, as docs/guides/metrics.md starts it.
apiVersion: 1
datasources:
  - name: Orrery
    uid: orrery
    type: prometheus
    access: proxy
    url: http://127.0.0.1:9090
    isDefault: true
    jsonData:
      timeInterval: 1s # that of --metrics-every: $__rate_interval is four times as long
