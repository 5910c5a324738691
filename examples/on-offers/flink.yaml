# A Flink session cluster. Its job manager launches task managers on offers when a job needs them.
apiVersion: mezzo.dev/v1alpha1
kind: Framework
metadata: {name: flink, namespace: data} # the name is mesos.resourcemanager.framework.name
spec:
  principal: system:serviceaccount:data:scheduler
  tier: preemptible
  taskSize: {cpus: "1", mem: 1Gi} # mesos.resourcemanager.tasks.cpus and taskmanager.memory.process.size
  templates:
    - name: worker
      default: true
      podTemplate:
        spec:
          automountServiceAccountToken: false
          securityContext: {runAsNonRoot: true, runAsUser: 9999}
          containers:
            # A task manager downloads Flink from the job manager into the sandbox, and starts there.
            - {name: task, image: "flink-hadoop:1.13.6", workingDir: /mnt/mesos/sandbox}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: flink, namespace: data}
data:
  flink-conf.yaml: |
    mesos.master: mezzo.mezzo-system:8443
    mesos.failover-timeout: 120
    mesos.resourcemanager.framework.name: flink
    mesos.resourcemanager.framework.role: data
    mesos.resourcemanager.tasks.cpus: 1
    taskmanager.memory.process.size: 1024m
    taskmanager.numberOfTaskSlots: 1
    jobmanager.memory.process.size: 768m
    jobmanager.rpc.address: localhost
  # Flink's default writes to a file, which kubectl logs does not show.
  log4j.properties: |
    rootLogger.level = INFO
    rootLogger.appenderRef.console.ref = console
    appender.console.name = console
    appender.console.type = CONSOLE
    appender.console.layout.type = PatternLayout
    appender.console.layout.pattern = %d %-5p %c{1} - %m%n
  squares.sql: |
    -- Adds the squares of 1 to 100,000, on two task managers at the same time.
    SET execution.runtime-mode = batch;
    SET parallelism.default = 2;
    SET table.exec.shuffle-mode = ALL_EDGES_PIPELINED;
    SET sql-client.execution.result-mode = tableau;
    CREATE TABLE numbers (n BIGINT) WITH (
      'connector' = 'datagen', 'number-of-rows' = '100000',
      'fields.n.kind' = 'sequence', 'fields.n.start' = '1', 'fields.n.end' = '100000');
    SELECT SUM(n * n) AS sum_of_squares FROM numbers;
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: flink, namespace: data}
spec:
  replicas: 1
  strategy: {type: Recreate} # two job managers would take the framework from each other
  selector: {matchLabels: {app: flink}}
  template:
    metadata: {labels: {app: flink}}
    spec:
      serviceAccountName: scheduler
      automountServiceAccountToken: false
      securityContext: {runAsNonRoot: true, runAsUser: 9999}
      containers:
        - name: jobmanager
          image: flink-hadoop:1.13.6
          command: [/opt/flink/bin/mesos-appmaster.sh, -Djobmanager.rpc.address=$(POD_IP)]
          env:
            - {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
            - {name: MEZZO_URL, value: "https://mezzo.mezzo-system:8443"}
            - {name: TOKEN_FILE, value: /mezzo/token}
            - {name: MEZZO_CA_FILE, value: /mezzo/ca.crt}
          resources: {requests: {cpu: 100m, memory: 1Gi}}
          readinessProbe: {httpGet: {path: /overview, port: 8081}, periodSeconds: 2}
          volumeMounts:
            - {name: mezzo, mountPath: /mezzo}
            # Flink puts all other jars of lib/ before its own.
            - {name: mezzo, mountPath: /opt/flink/lib/mezzo-driver.jar, subPath: mezzo-driver.jar}
            - {name: app, mountPath: /app}
            - {name: app, mountPath: /opt/flink/conf/flink-conf.yaml, subPath: flink-conf.yaml}
            - {name: app, mountPath: /opt/flink/conf/log4j.properties, subPath: log4j.properties}
      volumes:
        - {name: app, configMap: {name: flink}}
        - name: mezzo
          projected:
            sources:
              - configMap: {name: mezzo-driver}
              - serviceAccountToken: {audience: mezzo, path: token}
