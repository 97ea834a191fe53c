# The program needs 20 s to start.
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop}
spec:
  replicas: 1
  template:
    metadata: {labels: {tier: front}}
    spec:
      containers:
        - name: shop
          image: example.com/shop:2
          readinessProbe: {httpGet: {port: 80}, initialDelaySeconds: 20}
