apiVersion: mezzo.dev/v1alpha1
kind: AdhocJob
metadata:
  name: example
spec:
  role: eng
  template:
    image: registry.example/web:1.0
    resources: {cpus: 500m, mem: 256Mi}
    ports: [{name: health, containerPort: 8080}]
    runner: {maxConcurrency: 2, workingDir: /app, shutdown: {port: health}}
    processes:
      - {name: fetch, maxFailures: 3, shell: work}
      - {name: serve, command: [serve], after: [fetch]}
      - {name: watch, daemon: true, ephemeral: true, minDurationSeconds: 60, shell: work}
      - {name: save, final: true, shell: work}
      - {name: tidy, final: true, after: [save], shell: work}
