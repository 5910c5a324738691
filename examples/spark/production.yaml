# A production job that takes 2 CPUs until it is deleted.
apiVersion: mezzo.dev/v1alpha1
kind: Role
metadata: {name: billing}
spec: {path: billing}
---
apiVersion: mezzo.dev/v1alpha1
kind: ServiceJob
metadata: {name: invoices, namespace: default}
spec:
  role: billing
  tier: production
  instances: 4
  template:
    image: busybox:1.36
    command: [sleep, "86400"]
    resources: {cpus: 500m, mem: 16Mi}
    killGraceSeconds: 1
