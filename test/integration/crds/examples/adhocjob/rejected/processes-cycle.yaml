# expect: process b follows a process that is not listed before it
# expect: cycle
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
      - {name: b, after: [a, c], shell: work}
      - {name: c, after: [b], shell: work}
