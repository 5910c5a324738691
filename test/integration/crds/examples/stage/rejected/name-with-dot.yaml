# expect: must be the name of a namespace
apiVersion: mezzo.dev/v1alpha1
kind: Stage
metadata:
  name: a.b
spec: {}
