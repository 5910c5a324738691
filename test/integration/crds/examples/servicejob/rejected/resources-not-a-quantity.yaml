# expect: spec.template.resources
# expect: mem must be a quantity that is not negative, such as 500m, 2, "1.5" or 512Mi
apiVersion: mezzo.dev/v1alpha1
kind: ServiceJob
metadata:
  name: example
spec:
  role: eng
  template:
    image: registry.example/web:1.0
    resources: {mem: 1 GB}
