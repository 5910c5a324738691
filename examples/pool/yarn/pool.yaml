# NodeManagers for the ResourceManager in manager.yaml. This file is for examples/pool/main.ts, not for kubectl.
name: yarn
probe: yarn
maxWorkers: 3
workPerWorker: 1024 # equal to yarn.nodemanager.resource.memory-mb
idleSeconds: 20
worker:
  image: mezzo.local/hadoop:3.5.0
  resources: {cpus: 0.9, mem: 1536} # the containers and the NodeManager itself
  command: |
    set -e
    cd "$MESOS_SANDBOX"
    # A NodeManager registers with its host name, which other Pods cannot resolve. This file makes its address its name.
    ip=$(hostname -i)
    manager=$(getent hosts yarn)
    printf '%s\n' "$ip $ip $(hostname)" "$manager yarn" "127.0.0.1 localhost" > hosts
    exec java -Xmx192m -Djdk.net.hosts.file=hosts --add-opens=java.base/java.lang=ALL-UNNAMED \
      org.apache.hadoop.yarn.server.nodemanager.NodeManager \
      -Dyarn.resourcemanager.hostname=yarn \
      -Dyarn.nodemanager.resource.memory-mb=1024 \
      -Dyarn.nodemanager.vmem-check-enabled=false \
      -Dyarn.nodemanager.aux-services=mapreduce_shuffle \
      -Dyarn.nodemanager.env-whitelist=JAVA_HOME,JAVA_TOOL_OPTIONS,PATH \
      -Dyarn.nodemanager.local-dirs=$PWD/data \
      -Dyarn.nodemanager.log-dirs=$PWD/logs \
      -Dyarn.nodemanager.disk-health-checker.max-disk-utilization-per-disk-percentage=100 \
      -Dyarn.nodemanager.log-container-debug-info.enabled=false
