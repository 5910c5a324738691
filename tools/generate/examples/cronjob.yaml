apiVersion: mezzo.dev/v1alpha1
kind: CronJob
metadata: {name: nightly}
spec:
  schedule: "0 3 * * *"
  timeZone: Europe/Berlin
  jobTemplate:
    spec:
      role: shop
      template:
        image: registry.example.com/report:1.4
        resources: {cpus: 1, mem: 1Gi}
