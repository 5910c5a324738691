#!/bin/bash
# Spark starts its containers with the argument "driver" or "executor". The release on PyPI has no entry point for that.
set -eu
if [ "$1" = driver ]; then
  exec /opt/spark/bin/spark-submit --deploy-mode client -c "spark.driver.bindAddress=$SPARK_DRIVER_BIND_ADDRESS" "${@:2}"
fi
mapfile -t options < <(env | sed -n 's/^SPARK_JAVA_OPT_[0-9]*=//p')
exec java "${options[@]}" "-Xmx$SPARK_EXECUTOR_MEMORY" -cp '/opt/spark/jars/*' \
  org.apache.spark.scheduler.cluster.k8s.KubernetesExecutorBackend \
  --app-id "$SPARK_APPLICATION_ID" --driver-url "$SPARK_DRIVER_URL" \
  --executor-id "$SPARK_EXECUTOR_ID" --podName "$SPARK_EXECUTOR_POD_NAME" --hostname "$SPARK_EXECUTOR_POD_IP" \
  --cores "$SPARK_EXECUTOR_CORES" --resourceProfileId "$SPARK_RESOURCE_PROFILE_ID"
