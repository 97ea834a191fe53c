# Two failed probes take a pod out.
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
          readinessProbe: {httpGet: {port: 80}, periodSeconds: 1, failureThreshold: 2}
