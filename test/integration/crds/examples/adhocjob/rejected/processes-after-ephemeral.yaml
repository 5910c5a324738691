# expect: process b follows an ephemeral process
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
      - {name: a, ephemeral: true, shell: work}
      - {name: b, after: [a], shell: work}
