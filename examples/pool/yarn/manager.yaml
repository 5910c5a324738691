# YARN's ResourceManager, MapReduce's history server and a small HDFS in one Pod, behind the name "yarn".
# It is for a trial: there is no authentication, and the files of HDFS are deleted with the Pod.
apiVersion: v1
kind: ConfigMap
metadata: {name: yarn}
data:
  yarn-site.xml: |
    <configuration>
      <property><name>yarn.scheduler.minimum-allocation-mb</name><value>512</value></property>
      <!-- YARN refuses containers that no worker could hold. -->
      <property><name>yarn.scheduler.maximum-allocation-mb</name><value>1024</value></property>
      <property><name>yarn.nm.liveness-monitor.expiry-interval-ms</name><value>120000</value></property>
    </configuration>
  capacity-scheduler.xml: |
    <configuration>
      <property><name>yarn.scheduler.capacity.root.queues</name><value>default</value></property>
      <property><name>yarn.scheduler.capacity.root.default.capacity</name><value>100</value></property>
      <property><name>yarn.scheduler.capacity.maximum-am-resource-percent</name><value>0.5</value></property>
      <property><name>yarn.scheduler.capacity.schedule-asynchronously.enable</name><value>false</value></property>
    </configuration>
---
apiVersion: mezzo.dev/v1alpha1
kind: ServiceJob
metadata: {name: yarn}
spec:
  role: "*"
  tier: production
  discovery: {enabled: true}
  podTemplate:
    spec:
      securityContext: {runAsNonRoot: true, runAsUser: 65534}
      enableServiceLinks: false
      containers:
        - name: resourcemanager
          image: mezzo.local/hadoop:3.5.0
          command: [sh, -ec]
          args:
            - |
              exec java -Xmx256m -cp "/conf:$CLASSPATH" --add-opens=java.base/java.lang=ALL-UNNAMED \
                org.apache.hadoop.yarn.server.resourcemanager.ResourceManager
          volumeMounts: [{name: conf, mountPath: /conf}]
          ports:
            - {name: web, containerPort: 8088}
            - {name: scheduler, containerPort: 8030}
            - {name: tracker, containerPort: 8031}
            - {name: client, containerPort: 8032}
          readinessProbe: {tcpSocket: {port: client}, periodSeconds: 3}
          resources: {requests: {cpu: 400m, memory: 512Mi}}
        - name: namenode
          image: mezzo.local/hadoop:3.5.0
          command: [sh, -ec]
          args:
            - |
              set -- -Xmx128m org.apache.hadoop.hdfs.server.namenode.NameNode -Dfs.defaultFS=hdfs://$HOSTNAME:8020
              java "$@" -format
              exec java "$@"
          ports: [{name: hdfs, containerPort: 8020}]
          readinessProbe: {tcpSocket: {port: hdfs}, periodSeconds: 3}
          resources: {requests: {cpu: 200m, memory: 256Mi}}
        - name: datanode
          image: mezzo.local/hadoop:3.5.0
          command: [sh, -ec]
          args: ["exec java -Xmx128m org.apache.hadoop.hdfs.server.datanode.DataNode -Dfs.defaultFS=hdfs://$HOSTNAME:8020"]
          resources: {requests: {cpu: 200m, memory: 256Mi}}
        - name: history # clients ask it for the result of a job that has ended
          image: mezzo.local/hadoop:3.5.0
          command: [sh, -ec]
          args:
            - |
              exec java -Xmx128m --add-opens=java.base/java.lang=ALL-UNNAMED \
                org.apache.hadoop.mapreduce.v2.hs.JobHistoryServer -Dfs.defaultFS=hdfs://$HOSTNAME:8020
          ports: [{name: history, containerPort: 10020}]
          readinessProbe: {tcpSocket: {port: history}, periodSeconds: 3}
          resources: {requests: {cpu: 100m, memory: 256Mi}}
      volumes: [{name: conf, configMap: {name: yarn}}]
