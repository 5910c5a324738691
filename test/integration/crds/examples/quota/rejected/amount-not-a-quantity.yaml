# expect: spec.limits
# expect: mem must be a quantity that is not negative, such as 500m, 2, "1.5" or 512Mi
apiVersion: mezzo.dev/v1alpha1
kind: Quota
metadata:
  name: example
spec:
  role: eng
  limits: {mem: lots}
