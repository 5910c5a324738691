apiVersion: mezzo.dev/v1alpha1
kind: ServiceJob
metadata:
  name: example
spec:
  after: [{job: db}, {job: example, kind: AdhocJob}]
  role: eng/batch
  template:
    image: registry.example/web:1.0
    resources: {cpus: 500m, mem: 256Mi}
