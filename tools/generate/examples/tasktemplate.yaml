apiVersion: mezzo.dev/v1alpha1
kind: ServiceJob
metadata: {name: api}
spec:
  role: shop
  template:
    image: registry.example.com/api:1.4
    args: [serve]
    env: [{name: LOG_LEVEL, value: info}]
    resources: {cpus: 500m, mem: 256Mi}
    ports: [{name: http, containerPort: 8080}]
    health: {http: {path: /healthz, port: http}}
