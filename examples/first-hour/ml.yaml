# The third team. Apply this last: none of these five Pods finds capacity.
apiVersion: v1
kind: Namespace
metadata: {name: ml}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: train, namespace: ml}
spec:
  replicas: 5
  selector: {matchLabels: {app: train}}
  template:
    metadata: {labels: {app: train}}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
        - name: train
          image: busybox:1.36
          command: [httpd, -f, -p, "8080", -h, /tmp]
          resources: {requests: {cpu: 290m, memory: 64Mi}}
