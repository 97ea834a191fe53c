# The pods are idle, but the autoscaler may not remove any.
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop}
spec:
  replicas: 3
  template:
    metadata: {labels: {tier: front}}
    spec:
      containers:
        - name: shop
          image: example.com/shop:2
          resources: {requests: {cpu: 200m}}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: shop}
spec:
  scaleTargetRef: {kind: Deployment, name: shop}
  maxReplicas: 5
  behavior: {scaleDown: {selectPolicy: Disabled, stabilizationWindowSeconds: 0}}
