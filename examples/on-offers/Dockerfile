# Flink's support for Mesos needs Hadoop's client, which the public image lacks.
FROM maven:3 AS hadoop
RUN for part in api runtime; do \
      mvn -q dependency:copy -Dartifact=org.apache.hadoop:hadoop-client-$part:3.3.4 -DoutputDirectory=/jars || exit 1; \
    done

FROM flink:1.13.6-scala_2.12-java8
COPY --from=hadoop --chown=flink:flink /jars/ /opt/flink/lib/
