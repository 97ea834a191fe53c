# Tests replace the words in capitals.
apiVersion: apps/v1
kind: Deployment
metadata: {name: app}
spec:
  replicas: 4
  template:
    metadata: {labels: {tier: app}}
    spec: {containers: [{name: main, image: "example/app:2"}]}
---
apiVersion: v1
kind: Service
metadata: {name: app}
spec: {selector: {tier: app}}
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata: {name: app}
spec: {host: app, trafficPolicy: {POLICY}}
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata: {name: app}
spec: {hosts: [app], http: [{route: [{destination: {host: app}}], RULE}]}
