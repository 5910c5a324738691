apiVersion: mezzo.dev/v1alpha1
kind: Stage
metadata:
  name: shared
spec: {}
