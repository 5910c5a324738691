apiVersion: mezzo.dev/v1alpha1
kind: ServiceJob
metadata:
  name: web
spec:
  role: eng/web
  instances: 3
  tier: production
  priority: 100
  template:
    image: registry.example:5000/team/web@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef
    command: [/bin/server]
    args: ["--port=8080"]
    env:
      - {name: LOG_LEVEL, value: debug}
      - {name: EMPTY, value: ""}
      - {name: PASSWORD, valueFrom: {secretKeyRef: {name: db, key: password}}}
      - {name: MODE, valueFrom: {configMapKeyRef: {name: app, key: mode, optional: true}}}
    envFrom:
      - {configMapRef: {name: app}}
      - {secretRef: {name: db, optional: true}, prefix: DB_}
    volumes:
      - {name: certs, mountPath: /etc/certs, readOnly: true, secret: {secretName: tls, defaultMode: 256, items: [{key: tls.key, path: own/key.pem}]}}
      - {name: config, mountPath: /etc/app/app.conf, subPath: app.conf, configMap: {name: app, optional: true}}
      - {name: cache, mountPath: /cache, emptyDir: {sizeLimit: 1Gi}}
      - {name: data, mountPath: /data, persistentVolumeClaim: {claimName: data}}
      - {name: shm, mountPath: /dev/shm, emptyDir: {medium: Memory}}
    fsGroup: 1000
    imagePullSecrets: [{name: registry}]
    ports:
      - {name: http, containerPort: 8080}
      - {name: metrics, containerPort: 9090}
    resources: {cpus: "1.5", mem: 1Gi, disk: 2Gi, gpus: 1, example.com/fpga: 2}
    labels: {app.kubernetes.io/name: web, empty: ""}
    health:
      http: {path: /healthz, port: http}
      initialDelaySeconds: 1
      startupSeconds: 300
      intervalSeconds: 2
      timeoutSeconds: 1
      maxConsecutiveFailures: 2
    serviceAccountName: web
    runAsUser: 1000
    imagePullPolicy: Never
    killGraceSeconds: 5
  constraints:
    - {attribute: topology.kubernetes.io/zone, operator: In, values: [a, b]}
    - {attribute: gpu, operator: DoesNotExist}
    - {attribute: hostname, operator: MaxPerValue, limit: 1}
  update:
    batchSize: 2
    watchSeconds: 30
    maxPerInstanceFailures: 1
    maxFailedInstances: 2
    rollbackOnFailure: false
    paused: true
    progressDeadlineSeconds: 300
  sla: {minAvailable: 2}
  discovery: {enabled: true, port: http}
