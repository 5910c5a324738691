apiVersion: batch/v1
kind: CronJob
metadata: {name: report, namespace: ads}
spec:
  schedule: "* * * * *"
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      template:
        metadata: {labels: {app: report}}
        spec:
          restartPolicy: Never
          terminationGracePeriodSeconds: 1
          containers:
            - name: report
              image: busybox:1.36
              command: [sleep, "5"]
              resources: {requests: {cpu: 150m, memory: 32Mi}}
