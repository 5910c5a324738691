# The next version. Until the switch, only callers of shop-green reach it.
apiVersion: mezzo.dev/v1alpha1
kind: ServiceJob
metadata: {name: shop-green}
spec:
  role: "*"
  instances: 2
  discovery: {enabled: true}
  template:
    image: busybox:1.36
    command: [sh, -c, 'cd /tmp; echo green > index.html; exec httpd -f -p 8080']
    ports: [{name: http, containerPort: 8080}]
    health: {http: {path: /, port: http}, initialDelaySeconds: 1, timeoutSeconds: 5, maxConsecutiveFailures: 2}
    resources: {cpus: 50m, mem: 16Mi}
    killGraceSeconds: 2
