apiVersion: chaos-mesh.org/v1alpha1
kind: PodChaos
metadata: {name: all-pods}
spec: {action: pod-failure, mode: all, duration: 2s, selector: {}}
