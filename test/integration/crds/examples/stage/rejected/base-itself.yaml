# expect: must name another stage
apiVersion: mezzo.dev/v1alpha1
kind: Stage
metadata:
  name: shared
spec: {base: shared}
