apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: shop}
spec:
  parentRefs: [{name: entrance}]
  rules:
    - backendRefs: [{name: orders, port: 80}]
      filters:
        - type: RequestMirror
          requestMirror: {backendRef: {name: orders-next, port: 80}, percent: 10}
        - type: RequestHeaderModifier
          requestHeaderModifier: {set: [{name: x-shop, value: "1"}]}
