# A nightly job that reports failed runs and long waits to a Slack channel.
# The Secret team-chat holds the address: docs/guide/notices.md shows how to create it and let Mezzo read it.
apiVersion: mezzo.dev/v1alpha1
kind: CronJob
metadata:
  name: invoices
spec:
  schedule: 0 2 * * *
  notify:
    - name: chat
      secretName: team-chat
      format: Slack
      events: [RunFailed, RunSkipped, LongWait]
      longWaitSeconds: 1800
  jobTemplate:
    spec:
      role: "*"
      template:
        image: busybox:1.36
        command: [sh, -c, "echo the ledger is locked; exit 1"]
        resources: {cpus: 100m, mem: 32Mi}
