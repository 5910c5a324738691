# An ordinary Job that runs on idle CPU, because of one label. It starts once a node agent has measured its node, and works for an hour.
apiVersion: v1
kind: Namespace
metadata:
  name: lending
  labels: { mezzo.dev/admit: "true" }
---
apiVersion: batch/v1
kind: Job
metadata: { name: checksums, namespace: lending }
spec:
  template:
    metadata:
      labels: { mezzo.dev/tier: revocable }
    spec:
      restartPolicy: Never
      terminationGracePeriodSeconds: 2
      containers:
        - name: main
          image: mezzo.local/busybox:1
          command: [sh, -c, 'for round in $(seq 1800); do head -c 20000000 /dev/zero | sha256sum; sleep 2; done']
          resources:
            requests: { cpu: 200m, memory: 32Mi }
            limits: { memory: 32Mi }
