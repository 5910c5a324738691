# expect: maxConcurrency must be above the number of daemons
apiVersion: mezzo.dev/v1alpha1
kind: AdhocJob
metadata:
  name: example
spec:
  role: eng
  template:
    image: registry.example/web:1.0
    resources: {cpus: 500m, mem: 256Mi}
    runner: {maxConcurrency: 1}
    processes:
      - {name: a, daemon: true, shell: work}
      - {name: b, shell: work}
