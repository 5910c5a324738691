# expect: spec.template.health.startupSeconds
# expect: should be greater than or equal to 0
apiVersion: mezzo.dev/v1alpha1
kind: ServiceJob
metadata:
  name: example
spec:
  role: eng
  template:
    image: registry.example/web:1.0
    resources: {cpus: 500m, mem: 256Mi}
    health: {command: ["true"], startupSeconds: -1}
