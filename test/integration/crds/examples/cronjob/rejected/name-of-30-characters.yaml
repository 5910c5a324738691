# expect: metadata.name must be at most 29 characters and contain no dots
apiVersion: mezzo.dev/v1alpha1
kind: CronJob
metadata:
  name: aaaaaaaaaaaaaaaaaaaaaaaaaaaaaa
spec:
  schedule: "@daily"
  jobTemplate:
    spec:
      role: eng/batch
      template:
        image: registry.example/web:1.0
        resources: {cpus: 500m, mem: 256Mi}
