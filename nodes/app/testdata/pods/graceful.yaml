# A deleted pod serves on until no proxy knows it.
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
          lifecycle: {preStop: {exec: {command: [sleep, "5"]}}}
