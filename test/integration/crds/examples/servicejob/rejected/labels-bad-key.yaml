# expect: spec.template.labels
# expect: must contain valid Kubernetes labels
apiVersion: mezzo.dev/v1alpha1
kind: ServiceJob
metadata:
  name: example
spec:
  role: eng
  template:
    image: registry.example/web:1.0
    resources: {cpus: 500m, mem: 256Mi}
    labels: {"a b": c}
