# Four cron jobs in a diamond. Only extract has a schedule; the others follow it.
apiVersion: mezzo.dev/v1alpha1
kind: CronJob
metadata: {name: extract}
spec:
  schedule: "* * * * *"
  jobTemplate:
    spec:
      role: "*"
      template: {image: "busybox:1.36", command: [sleep, "2"], resources: {cpus: 50m, mem: 16Mi}}
---
apiVersion: mezzo.dev/v1alpha1
kind: CronJob
metadata: {name: orders}
spec:
  after: [{job: extract}]
  jobTemplate:
    spec:
      role: "*"
      template: {image: "busybox:1.36", command: [sleep, "2"], resources: {cpus: 50m, mem: 16Mi}}
---
apiVersion: mezzo.dev/v1alpha1
kind: CronJob
metadata: {name: stock}
spec:
  after: [{job: extract}]
  jobTemplate:
    spec:
      role: "*"
      template: {image: "busybox:1.36", command: [sleep, "6"], resources: {cpus: 50m, mem: 16Mi}}
---
apiVersion: mezzo.dev/v1alpha1
kind: CronJob
metadata: {name: publish}
spec:
  after: [{job: orders}, {job: stock}]
  jobTemplate:
    spec:
      role: "*"
      template: {image: "busybox:1.36", command: [sleep, "2"], resources: {cpus: 50m, mem: 16Mi}}
