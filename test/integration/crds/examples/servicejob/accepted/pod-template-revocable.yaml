apiVersion: mezzo.dev/v1alpha1
kind: ServiceJob
metadata:
  name: example
spec:
  role: eng
  tier: revocable
  podTemplate:
    spec:
      containers: [{name: web, image: registry.example/web:1.0}]
