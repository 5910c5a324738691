# A Job runs spark-submit, which creates the driver Pod. The driver creates and deletes its executors.
# The image must have Python, Spark in /opt/spark, and Spark's entry point for Kubernetes.
apiVersion: v1
kind: ConfigMap
metadata: {name: squares, namespace: analytics}
data:
  spark.conf: |
    spark.master                             k8s://https://kubernetes.default.svc
    spark.submit.deployMode                  cluster
    spark.app.name                           squares
    spark.kubernetes.namespace               analytics
    spark.kubernetes.container.image         apache/spark:4.3.0
    spark.kubernetes.driver.pod.name         squares-driver
    spark.kubernetes.driver.podTemplateFile  /app/driver.yaml
    spark.kubernetes.driver.request.cores    500m
    spark.kubernetes.executor.request.cores  500m
    spark.driver.memory                      512m
    spark.executor.memory                    512m
    spark.ui.enabled                         false

    spark.kubernetes.authenticate.driver.serviceAccountName  spark
    spark.kubernetes.submission.waitAppCompletion            false

    spark.dynamicAllocation.enabled                  true
    spark.dynamicAllocation.shuffleTracking.enabled  true
    spark.dynamicAllocation.minExecutors             2
    spark.dynamicAllocation.maxExecutors             6

    # The driver starts only when there is also capacity for two executors. Spark adds 384Mi to their memory.
    spark.kubernetes.driver.annotation.mezzo.dev/children        2
    spark.kubernetes.driver.annotation.mezzo.dev/child-requests  cpu=500m,memory=896Mi

    # Executors are evicted in a shared cluster, and that must not end the application.
    spark.executor.maxNumFailures  1000

    # A busy machine needs more than the default 10 seconds.
    spark.kubernetes.submission.connectionTimeout  120000
    spark.kubernetes.submission.requestTimeout     120000
    spark.kubernetes.driver.connectionTimeout      120000
    spark.kubernetes.driver.requestTimeout         120000
  driver.yaml: |
    apiVersion: v1
    kind: Pod
    spec:
      containers: [{name: driver, volumeMounts: [{name: app, mountPath: /app}]}]
      volumes: [{name: app, configMap: {name: squares}}]
  squares.py: |
    """Adds the squares of 1 to 100,000, in 100 slow tasks and a shuffle."""
    import operator, time
    from pyspark import SparkContext

    def squares(numbers):
        time.sleep(5)
        return ((number % 10, number * number) for number in numbers)

    with SparkContext() as spark:
        numbers = spark.parallelize(range(1, 100_001), 100)
        sums = numbers.mapPartitions(squares).reduceByKey(operator.add, 4)
        print("sum of squares:", sums.values().sum())
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: spark, namespace: analytics}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: spark, namespace: analytics}
rules:
  - apiGroups: [""]
    resources: [pods, services, configmaps, persistentvolumeclaims]
    verbs: [create, get, list, watch, patch, delete, deletecollection]
  - {apiGroups: [networking.k8s.io], resources: [networkpolicies], verbs: [create, get, patch, delete]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: spark, namespace: analytics}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: spark}
subjects: [{kind: ServiceAccount, name: spark}]
---
apiVersion: batch/v1
kind: Job
metadata: {name: submit, namespace: analytics}
spec:
  backoffLimit: 0
  template:
    spec:
      serviceAccountName: spark
      restartPolicy: Never
      containers:
        - name: submit
          image: apache/spark:4.3.0
          command: [/opt/spark/bin/spark-submit, --properties-file, /app/spark.conf, "local:///app/squares.py"]
          resources: {requests: {cpu: 500m, memory: 512Mi}}
          volumeMounts: [{name: app, mountPath: /app}]
      volumes: [{name: app, configMap: {name: squares}}]
