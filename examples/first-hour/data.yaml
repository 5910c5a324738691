# The second team. Apply this once the Pods of shop.yaml run: three of these five Pods find capacity.
apiVersion: v1
kind: Namespace
metadata: {name: data}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: etl, namespace: data}
spec:
  replicas: 5
  selector: {matchLabels: {app: etl}}
  template:
    metadata: {labels: {app: etl}}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
        - name: etl
          image: busybox:1.36
          command: [httpd, -f, -p, "8080", -h, /tmp]
          resources: {requests: {cpu: 290m, memory: 64Mi}}
