# expect: spec.gang
# expect: cannot be combined with perAgent
apiVersion: mezzo.dev/v1alpha1
kind: AdhocJob
metadata:
  name: example
spec:
  role: eng
  perAgent: true
  gang: {minCount: 2}
  template:
    image: registry.example/web:1.0
    resources: {cpus: 500m, mem: 256Mi}
