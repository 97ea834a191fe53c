apiVersion: apps/v1
kind: Deployment
metadata: {name: node-service}
spec:
  replicas: 5
  selector: {matchLabels: {app: node}}
  template:
    metadata: {labels: {app: node}}
    spec: {containers: [{name: node-container, image: "node:18-alpine"}]}
