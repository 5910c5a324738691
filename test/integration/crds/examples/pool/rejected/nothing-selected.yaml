# expect: spec
# expect: must have a selector with at least one label, or byLabel
apiVersion: mezzo.dev/v1alpha1
kind: Pool
metadata:
  name: example
spec:
  selector: {}
