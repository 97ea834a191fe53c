apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata: {name: shop, namespace: shop}
spec:
  groups:
    - name: workloads
      rules:
        - alert: TargetDown
          expr: avg by (job) (up{namespace="shop"}) < 1
          for: 3m
        - alert: CrashLoop
          expr: |
            max by (pod) (max_over_time(kube_pod_container_status_waiting_reason{reason="CrashLoopBackOff"}[2m])) > 0
          for: 5m
        - alert: RolloutStuck
          expr: max by (deployment) (kube_deployment_status_condition{condition="Progressing", status="false"}) > 0
          for: 1m
        - alert: StatefulSetDegraded
          expr: max by (statefulset) (kube_statefulset_replicas - kube_statefulset_status_replicas_ready) > 0
          for: 10m
        - alert: MemoryHigh
          expr: container_memory_working_set_bytes > 1e9
    - name: objective # 99.9% of the requests succeed
      rules:
        - record: errors:ratio5m
          expr: |
            sum(rate(istio_requests_total{source_workload="istio-ingressgateway", reporter="source", response_code=~"5.."}[5m]))
              / sum(rate(istio_requests_total{source_workload="istio-ingressgateway", reporter="source"}[5m]))
        - alert: BudgetBurn
          expr: avg_over_time(errors:ratio5m[1h]) > 14.4 * 0.001 and errors:ratio5m > 14.4 * 0.001
