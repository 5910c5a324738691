apiVersion: mezzo.dev/v1alpha1
kind: Quota
metadata: {name: shop}
spec:
  role: shop
  guarantees: {cpus: 8, mem: 16Gi}
  limits: {cpus: 32, mem: 64Gi}
