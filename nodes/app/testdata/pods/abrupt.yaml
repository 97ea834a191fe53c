# A deleted pod stops at once.
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop}
spec:
  replicas: 3
  template:
    metadata: {labels: {tier: front}}
    spec:
      terminationGracePeriodSeconds: 0
      containers:
        - name: shop
          image: example.com/shop:2
