# Production finds capacity in a full cluster: instances of nightly.yaml stop for it, and start again when it is gone.
apiVersion: mezzo.dev/v1alpha1
kind: Role
metadata: {name: shop}
spec: {path: shop}
---
apiVersion: mezzo.dev/v1alpha1
kind: ServiceJob
metadata: {name: checkout}
spec:
  role: shop
  tier: production
  instances: 2
  template:
    image: busybox:1.36
    command: [sleep, "86400"]
    resources: {cpus: 500m, mem: 16Mi}
    killGraceSeconds: 1
