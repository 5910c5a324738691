# expect: runner.shutdown.port
apiVersion: mezzo.dev/v1alpha1
kind: AdhocJob
metadata:
  name: example
spec:
  role: eng
  template:
    image: registry.example/web:1.0
    resources: {cpus: 500m, mem: 256Mi}
    runner: {shutdown: {port: health}}
    processes:
      - {name: a, shell: work}
