apiVersion: mezzo.dev/v1alpha1
kind: Role
metadata: {name: ads}
spec: {path: ads, namespaces: [ads], tiers: [production, preemptible]}
---
apiVersion: v1
kind: Namespace
metadata:
  name: ads
  labels: {mezzo.dev/role: ads, mezzo.dev/protect-stateful: "true", mezzo.dev/admit: "true"}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: bids, namespace: ads}
spec:
  replicas: 1
  selector: {matchLabels: {app: bids}}
  template:
    metadata: {labels: {app: bids}}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
        - name: bids
          image: busybox:1.36
          command: [sleep, "86400"]
          resources: {requests: {cpu: 450m, memory: 32Mi}}
