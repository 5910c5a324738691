apiVersion: mezzo.dev/v1alpha1
kind: Quota
metadata:
  name: example
spec:
  role: eng
  pools:
    - {name: gpu/Tesla-T4, guarantees: {gpus: 8}, limits: {gpus: 12}}
    - {name: default, limits: {cpus: 0}}
