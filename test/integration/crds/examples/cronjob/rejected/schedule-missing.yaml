# expect: must have exactly one trigger
apiVersion: mezzo.dev/v1alpha1
kind: CronJob
metadata:
  name: example
spec:
  jobTemplate:
    spec:
      role: eng/batch
      template:
        image: registry.example/web:1.0
        resources: {cpus: 500m, mem: 256Mi}
