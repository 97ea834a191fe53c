# A new version of the service checkout gets a tenth of the requests.
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 2
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      serviceAccountName: web
      containers:
        - name: web
          image: example.com/web:7
          env: [{name: CHECKOUT_URL, value: "http://checkout:8080"}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: checkout-v1}
spec:
  replicas: 2
  selector: {matchLabels: {app: checkout, version: v1}}
  template:
    metadata: {labels: {app: checkout, version: v1}}
    spec: {containers: [{name: checkout, image: "example.com/checkout:1"}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: checkout-v2}
spec:
  selector: {matchLabels: {app: checkout, version: v2}}
  template:
    metadata: {labels: {app: checkout, version: v2}}
    spec: {containers: [{name: checkout, image: "example.com/checkout:2"}]}
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec: {selector: {app: web}, ports: [{port: 80}]}
---
apiVersion: v1
kind: Service
metadata: {name: checkout}
spec: {selector: {app: checkout}, ports: [{port: 8080}]}
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata: {name: checkout}
spec:
  host: checkout.default.svc.cluster.local
  trafficPolicy:
    connectionPool: {http: {http2MaxRequests: 100}}
    outlierDetection: {consecutive5xxErrors: 5, baseEjectionTime: 30s}
  subsets:
    - {name: stable, labels: {version: v1}}
    - {name: canary, labels: {version: v2}}
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata: {name: checkout}
spec:
  hosts: [checkout]
  http:
    - match: [{headers: {x-beta: {exact: "yes"}}}]
      route: [{destination: {host: checkout, subset: canary}}]
    - route:
        - {destination: {host: checkout, subset: stable}, weight: 90}
        - {destination: {host: checkout, subset: canary}, weight: 10}
      mirror: {host: checkout, subset: canary}
      mirrorPercentage: {value: 5}
      timeout: 2s
      retries: {attempts: 2, perTryTimeout: 500ms}
---
apiVersion: networking.istio.io/v1
kind: Gateway
metadata: {name: shop}
spec:
  selector: {istio: ingressgateway}
  servers: [{port: {number: 80, name: http, protocol: HTTP}, hosts: [shop.example.com]}]
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata: {name: shop}
spec:
  hosts: [shop.example.com]
  gateways: [shop]
  http:
    - match: [{uri: {prefix: /api/}}]
      fault:
        delay: {percentage: {value: 10}, fixedDelay: 100ms}
        abort: {percentage: {value: 1}, httpStatus: 503}
      route: [{destination: {host: web}}]
    - route: [{destination: {host: web}}]
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata: {name: checkout}
spec:
  selector: {matchLabels: {app: checkout}}
  rules: [{from: [{source: {principals: [cluster.local/ns/default/sa/web]}}]}]
