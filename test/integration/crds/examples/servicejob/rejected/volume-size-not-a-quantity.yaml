# expect: spec.template.volumes[0].emptyDir.sizeLimit
# expect: must be a quantity that is not negative, such as 500m, 2, "1.5" or 512Mi
apiVersion: mezzo.dev/v1alpha1
kind: ServiceJob
metadata:
  name: example
spec:
  role: eng
  template:
    image: registry.example/web:1.0
    resources: {cpus: 500m, mem: 256Mi}
    volumes: [{name: a, mountPath: /a, emptyDir: {sizeLimit: 2GB}}]
