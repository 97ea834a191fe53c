apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 3
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers:
        - name: web
          image: example.com/web:1
          readinessProbe: {httpGet: {path: /ready, port: 80}, periodSeconds: 1, failureThreshold: 2}
          livenessProbe: {httpGet: {path: /live, port: 80}, periodSeconds: 3}
          resources: {limits: {cpu: 250m}}
