# A task of ordered processes: it prepares a site, serves it, checks it every few seconds, and tidies up when it is stopped.
apiVersion: mezzo.dev/v1alpha1
kind: ServiceJob
metadata:
  name: site
spec:
  role: '*'
  instances: 1
  template:
    image: mezzo.local/busybox:1
    resources: {cpus: 200m, mem: 32Mi}
    ports: [{name: http, containerPort: 8080}]
    health: {http: {path: /, port: http}, initialDelaySeconds: 5, maxConsecutiveFailures: 2}
    processes:
      - {name: fetch, shell: mkdir site && echo hello | tee site/index.html}
      - {name: serve, command: [httpd, -f, -p, '8080', -h, site], after: [fetch]}
      - {name: watch, shell: du -s site, after: [fetch], daemon: true, ephemeral: true}
      - {name: tidy, shell: rm -r site && echo removed, final: true}
