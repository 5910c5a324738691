# expect: spec
# expect: must have at least one of guarantees, limits, tierLimits and pools
apiVersion: mezzo.dev/v1alpha1
kind: Quota
metadata:
  name: example
spec:
  role: eng
