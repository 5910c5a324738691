apiVersion: mezzo.dev/v1alpha1
kind: ServiceJob
metadata: {name: web}
spec:
  role: TEAM
  instances: 1
  update: {watchSeconds: 1}
  template: {image: 'app:1', killGraceSeconds: 1, resources: {cpus: 50m, mem: 16Mi}}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: settings}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: cache}
spec:
  selector: {matchLabels: {app: cache}}
  template:
    metadata: {labels: {app: cache}}
    spec:
      containers: [{name: cache, image: 'app:1', resources: {requests: {cpu: 50m}}}]
