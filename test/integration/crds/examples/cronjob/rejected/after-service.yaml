# expect: use spec.jobTemplate.spec.after
apiVersion: mezzo.dev/v1alpha1
kind: CronJob
metadata:
  name: example
spec:
  after: [{job: db, kind: ServiceJob}]
  jobTemplate:
    spec:
      role: eng/batch
      template:
        image: registry.example/web:1.0
        resources: {cpus: 500m, mem: 256Mi}
