# The limit is half of the CPU time that the load needs.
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
          resources: {limits: {cpu: 5m}}
