# expect: spec.tierLimits[0].limits
# expect: example.com/fpga must be a quantity that is not negative, such as 500m, 2, "1.5" or 512Mi
apiVersion: mezzo.dev/v1alpha1
kind: Quota
metadata:
  name: example
spec:
  role: eng
  tierLimits: [{tier: production, limits: {cpus: 1, example.com/fpga: "1e3"}}]
