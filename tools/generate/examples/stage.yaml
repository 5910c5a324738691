apiVersion: mezzo.dev/v1alpha1
kind: Stage
metadata: {name: stage-anna}
spec:
  base: staging
  owner: anna
  role: dev
  parameters: {LOG_LEVEL: debug}
