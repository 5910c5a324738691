# Ten services. Each answers with its name, its namespace and a parameter: "cart in shared, prices in euros".
apiVersion: v1
kind: ConfigMap
metadata: {name: shop, namespace: shared}
data:
  serve.sh: |
    namespace=$(sed -n 's/^search \([^.]*\).*/\1/p' /etc/resolv.conf)
    echo "$MEZZO_JOB in $namespace, prices in $CURRENCY" > /www/index.html
    exec httpd -f -p 8080 -h /www
---
apiVersion: v1
kind: List
items:
  - apiVersion: mezzo.dev/v1alpha1
    kind: ServiceJob
    metadata: {name: cart, namespace: shared}
    spec: &service
      role: staging
      tier: production
      discovery: {enabled: true, ports: [{port: 80, targetPort: http}]}
      template:
        image: busybox:1.36
        command: [sh, /app/serve.sh]
        env:
          - name: CURRENCY
            valueFrom: {configMapKeyRef: {name: mezzo-stage, key: CURRENCY}}
        volumes:
          - {name: app, mountPath: /app, configMap: {name: shop}}
          - {name: www, mountPath: /www, emptyDir: {}}
        ports: [{name: http, containerPort: 8080}]
        health: {http: {path: /, port: http}, initialDelaySeconds: 1, intervalSeconds: 2, maxConsecutiveFailures: 10}
        resources: {cpus: 50m, mem: 16Mi}
        killGraceSeconds: 1
  - {apiVersion: mezzo.dev/v1alpha1, kind: ServiceJob, metadata: {name: accounts, namespace: shared}, spec: *service}
  - {apiVersion: mezzo.dev/v1alpha1, kind: ServiceJob, metadata: {name: catalog, namespace: shared}, spec: *service}
  - {apiVersion: mezzo.dev/v1alpha1, kind: ServiceJob, metadata: {name: checkout, namespace: shared}, spec: *service}
  - {apiVersion: mezzo.dev/v1alpha1, kind: ServiceJob, metadata: {name: email, namespace: shared}, spec: *service}
  - {apiVersion: mezzo.dev/v1alpha1, kind: ServiceJob, metadata: {name: frontend, namespace: shared}, spec: *service}
  - {apiVersion: mezzo.dev/v1alpha1, kind: ServiceJob, metadata: {name: orders, namespace: shared}, spec: *service}
  - {apiVersion: mezzo.dev/v1alpha1, kind: ServiceJob, metadata: {name: payments, namespace: shared}, spec: *service}
  - {apiVersion: mezzo.dev/v1alpha1, kind: ServiceJob, metadata: {name: search, namespace: shared}, spec: *service}
  - {apiVersion: mezzo.dev/v1alpha1, kind: ServiceJob, metadata: {name: shipping, namespace: shared}, spec: *service}
