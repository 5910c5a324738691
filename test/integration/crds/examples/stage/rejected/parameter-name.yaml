# expect: names must be letters
apiVersion: mezzo.dev/v1alpha1
kind: Stage
metadata:
  name: shared
spec: {parameters: {"a b": c}}
