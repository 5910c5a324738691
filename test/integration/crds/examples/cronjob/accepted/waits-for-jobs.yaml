apiVersion: mezzo.dev/v1alpha1
kind: CronJob
metadata:
  name: example
spec:
  after: [{job: extract}, {job: tidy, until: Ended, timeoutSeconds: 600}]
  jobTemplate:
    spec:
      role: eng/batch
      template:
        image: registry.example/web:1.0
        resources: {cpus: 500m, mem: 256Mi}
