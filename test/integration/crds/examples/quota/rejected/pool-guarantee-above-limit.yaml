# expect: spec.pools[0].guarantees
# expect: may not exceed limits.gpus
apiVersion: mezzo.dev/v1alpha1
kind: Quota
metadata:
  name: example
spec:
  role: eng
  pools:
    - {name: h100, guarantees: {gpus: 8}, limits: {gpus: 4}}
