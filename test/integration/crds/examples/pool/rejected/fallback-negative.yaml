# expect: spec.fallbackSeconds
apiVersion: mezzo.dev/v1alpha1
kind: Pool
metadata:
  name: example
spec:
  byLabel: gpu
  fallbackSeconds: -1
