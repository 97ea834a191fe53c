apiVersion: chaos-mesh.org/v1alpha1
kind: PodChaos
metadata: {name: by-label}
spec: {action: pod-failure, mode: all, duration: 20s, selector: {labelSelectors: {tier: front}}}
