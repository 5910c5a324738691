# expect: spec.pools[0]
# expect: must have guarantees or limits
apiVersion: mezzo.dev/v1alpha1
kind: Quota
metadata:
  name: example
spec:
  role: eng
  pools:
    - {name: h100}
