apiVersion: mezzo.dev/v1alpha1
kind: ServiceJob
metadata: {name: web}
spec:
  role: shop
  instances: 3
  tier: production
  template:
    image: registry.example.com/web:1.4
    resources: {cpus: 500m, mem: 256Mi}
    ports: [{name: http, containerPort: 8080}]
  discovery: {enabled: true}
  sla: {minAvailable: 2}
