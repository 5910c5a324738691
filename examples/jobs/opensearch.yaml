# Three OpenSearch nodes, each with a claim of its own. It needs three nodes that allow 65,535 open files, and a default storage class.
# The image must have Java, and OpenSearch in /usr/share/opensearch. Clients in the namespace call http://opensearch:9200.
# There are no plugins, so no authentication, and the sizes are for a trial. The claims data-opensearch-0 to data-opensearch-2 stay when the job is deleted.
apiVersion: v1
kind: ConfigMap
metadata: {name: opensearch}
data:
  # A node is named after its host: opensearch-0 and so on.
  opensearch.yml: |
    cluster.name: example
    network.host: 0.0.0.0
    discovery.seed_hosts: [opensearch-instances]
    cluster.initial_cluster_manager_nodes: [opensearch-0, opensearch-1, opensearch-2]
    node.store.allow_mmap: false # remove this where the nodes have a vm.max_map_count of 262144
  jvm.options: |
    -Xms384m
    -Xmx384m
    -XX:+ExitOnOutOfMemoryError
    -Dopensearch.path.home=/usr/share/opensearch
    -Dopensearch.path.conf=/usr/share/opensearch/config
    -Dopensearch.distribution.type=docker
    -Dopensearch.cgroups.hierarchy.override=/
    -Dopensearch.networkaddress.cache.ttl=5
    -Dopensearch.networkaddress.cache.negative.ttl=2
    -Djava.security.manager=allow
    -Djava.locale.providers=SPI,COMPAT
    -Dio.netty.noUnsafe=true
    -Dio.netty.noKeySetOptimization=true
    -Dlog4j.shutdownHookEnabled=false
    -Dlog4j2.disable.jmx=true
---
apiVersion: mezzo.dev/v1alpha1
kind: ServiceJob
metadata: {name: opensearch}
spec:
  role: "*"
  tier: production
  instances: 3
  # The nodes find each other under opensearch-instances, before any of them is ready.
  discovery: {enabled: true, publishNotReadyAddresses: true}
  constraints: [{attribute: hostname, operator: MaxPerValue, limit: 1}]
  sla: {minAvailable: 2}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: 1Gi}}
  podTemplate:
    spec:
      securityContext: {runAsNonRoot: true, runAsUser: 1000, fsGroup: 1000}
      terminationGracePeriodSeconds: 60
      enableServiceLinks: false
      containers:
        - name: opensearch
          image: opensearchproject/opensearch:2.19.1
          command: [java, "@/config/jvm.options", -cp, "/usr/share/opensearch/lib/*", org.opensearch.bootstrap.OpenSearch]
          ports:
            - {name: http, containerPort: 9200}
            - {name: transport, containerPort: 9300}
          # A restarted node is ready only when every shard has all its copies again, so an update or a drain waits for that
          # before it stops the next node. Later checks ignore the colour: a missing node must not make the others unready.
          startupProbe:
            httpGet: {port: http, path: "/_cluster/health?wait_for_status=green&timeout=2s"}
            periodSeconds: 3
            timeoutSeconds: 5
            failureThreshold: 28800 # a day
          readinessProbe: {tcpSocket: {port: http}, periodSeconds: 3}
          resources: {requests: {cpu: 500m, memory: 1Gi}, limits: {memory: 1Gi}}
          volumeMounts:
            - {name: data, mountPath: /usr/share/opensearch/data}
            - {name: config, mountPath: /config}
            - {name: config, mountPath: /usr/share/opensearch/config/opensearch.yml, subPath: opensearch.yml}
            - {name: no-plugins, mountPath: /usr/share/opensearch/plugins}
      volumes:
        - {name: config, configMap: {name: opensearch}}
        - {name: no-plugins, emptyDir: {}}
