# expect: metadata.name must be at most 40 characters and contain no dots
apiVersion: mezzo.dev/v1alpha1
kind: ServiceJob
metadata:
  name: web.front
spec:
  role: eng
  template:
    image: registry.example/web:1.0
    resources: {cpus: 500m, mem: 256Mi}
