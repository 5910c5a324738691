# expect: spec.byLabel
# expect: must be the key of a label
apiVersion: mezzo.dev/v1alpha1
kind: Pool
metadata:
  name: example
spec:
  byLabel: gpu=H100
