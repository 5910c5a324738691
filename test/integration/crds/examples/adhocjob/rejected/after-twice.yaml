# expect: "job":"extract"
apiVersion: mezzo.dev/v1alpha1
kind: AdhocJob
metadata:
  name: example
spec:
  after: [{job: extract}, {job: extract}]
  role: eng/batch
  template:
    image: registry.example/web:1.0
    resources: {cpus: 500m, mem: 256Mi}
