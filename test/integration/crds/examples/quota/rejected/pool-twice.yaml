# expect: spec.pools[1]
# expect: Duplicate value
apiVersion: mezzo.dev/v1alpha1
kind: Quota
metadata:
  name: example
spec:
  role: eng
  pools:
    - {name: spot, limits: {cpus: 1}}
    - {name: spot, limits: {cpus: 2}}
