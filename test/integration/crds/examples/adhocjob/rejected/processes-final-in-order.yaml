# expect: process b mixes final and ordinary
apiVersion: mezzo.dev/v1alpha1
kind: AdhocJob
metadata:
  name: example
spec:
  role: eng
  template:
    image: registry.example/web:1.0
    resources: {cpus: 500m, mem: 256Mi}
    processes:
      - {name: a, shell: work}
      - {name: b, after: [a], final: true, shell: work}
