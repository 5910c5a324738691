apiVersion: mezzo.dev/v1alpha1
kind: AdhocJob
metadata: {name: reindex}
spec:
  role: shop
  instances: 10
  parallelism: 4
  maxRetries: 2
  template:
    image: registry.example.com/reindex:1.4
    resources: {cpus: 1, mem: 1Gi}
