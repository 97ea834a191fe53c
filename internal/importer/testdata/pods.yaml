# Each field is either in the draft or listed at its end. The word hunter2 stands for a secret.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
  namespace: shop
  annotations: {deployment.kubernetes.io/revision: "3", example.com/token: hunter2}
spec:
  replicas: 1
  minReadySeconds: 5
  progressDeadlineSeconds: 60
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web, service: front}, annotations: {linkerd.io/inject: enabled, prometheus.io/scrape: "true"}}
    spec:
      terminationGracePeriodSeconds: 45
      affinity: {podAntiAffinity: {}}
      initContainers: [{name: migrate, image: "example.com/web:1"}]
      volumes: [{name: settings, configMap: {name: web}}, {name: uploads, persistentVolumeClaim: {claimName: uploads}}]
      containers:
        - name: auth
          image: oauth2-proxy:7
          resources: {requests: {cpu: 50m}}
        - name: server
          image: example.com/web:1
          env: [{name: KEY, value: hunter2}, {name: DB_URL, valueFrom: {secretKeyRef: {name: db, key: url}}}]
          resources: {requests: {cpu: 0.2, memory: 64Mi}, limits: {cpu: 1500m, memory: 0.25Gi}}
          startupProbe: {tcpSocket: {port: 80}, initialDelaySeconds: 2, periodSeconds: 1, failureThreshold: 30}
          readinessProbe: {httpGet: {path: /ready, port: 80}, periodSeconds: 5, successThreshold: 2, timeoutSeconds: 0}
          livenessProbe: {exec: {command: [check, hunter2]}, terminationGracePeriodSeconds: 1}
          lifecycle: {preStop: {exec: {command: [sh, -c, "drain hunter2 && sleep 8"]}}, postStart: {exec: {command: ["true"]}}}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: web, namespace: shop}
data:
  settings.toml: |
    prices = "http://prices:8080/"
    help = "https://hunter2.example.com/"
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: web, namespace: shop}
spec:
  scaleTargetRef: {kind: Deployment, name: web}
  minReplicas: 2
  maxReplicas: 6
  metrics:
    - {type: Resource, resource: {name: cpu, target: {type: AverageValue, averageValue: 150m}}}
    - {type: Resource, resource: {name: memory, target: {type: Utilization, averageUtilization: 80}}}
  behavior:
    scaleUp: {stabilizationWindowSeconds: 30, tolerance: 0.05}
    scaleDown: {selectPolicy: Min, policies: [{type: Pods, value: 1, periodSeconds: 60}, {type: Percent, value: 10, periodSeconds: 60}]}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: web, namespace: shop}
spec: {minAvailable: 50%, selector: {matchLabels: {app: web}}}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: web, namespace: shop, annotations: {nginx.ingress.kubernetes.io/proxy-read-timeout: "5"}}
spec: {defaultBackend: {service: {name: web}}, rules: [{http: {paths: [{path: /old, backend: {service: {name: legacy}}}]}}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: prices, namespace: shop}
spec:
  replicas: 2
  strategy: {type: Recreate}
  template:
    metadata: {labels: {app: prices}}
    spec:
      containers:
        - name: prices
          image: example.com/prices:1
          args: ["--cache=redis://cache:6379"]
          resources: {limits: {memory: "${MEMORY}"}}
          lifecycle: {preStop: {sleep: {seconds: 5}}}
---
apiVersion: autoscaling/v1
kind: HorizontalPodAutoscaler
metadata: {name: prices, namespace: shop}
spec: {scaleTargetRef: {kind: Deployment, name: prices}, maxReplicas: 4}
---
apiVersion: v1
kind: Service
metadata: {name: prices, namespace: shop}
spec: {selector: {app: prices}, clusterIP: None, sessionAffinity: ClientIP, publishNotReadyAddresses: true}
---
apiVersion: v1
kind: Service
metadata: {name: mail, namespace: shop}
spec: {type: ExternalName, externalName: hunter2.example.com}
---
apiVersion: v1
kind: Pod
metadata: {name: cache, namespace: shop, labels: {app: cache}}
spec: {containers: [{name: cache, image: "redis:7", livenessProbe: {tcpSocket: {port: 6379}}}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: Browser, namespace: shop}
spec: {replicas: 0, template: {spec: {containers: [{name: browser, image: redis-commander}]}}}
---
apiVersion: batch/v1
kind: CronJob
metadata: {name: report, namespace: shop}
spec: {schedule: "@daily"}
---
apiVersion: serving.knative.dev/v1
kind: Service
metadata: {name: thumbnails, namespace: shop}
spec: {template: {}}
---
apiVersion: v1
kind: Secret
metadata: {name: db, namespace: shop}
stringData: {url: "postgres://ann:hunter2@db/shop"}
