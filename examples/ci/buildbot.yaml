# A Buildbot master that creates one Pod per build. Apply it in the namespace of each team.
# The master's image must have the Python package txrequests. The history of builds is lost with the master's Pod.
apiVersion: v1
kind: ConfigMap
metadata: {name: buildbot}
data:
  master.cfg: |
    import os
    from buildbot.plugins import changes, schedulers, steps, util, worker

    class BuildPod(worker.KubeLatentWorker):
        # Mezzo shares by requests, and Buildbot sets none by default.
        def getBuildContainerResources(self, build):
            return {"requests": {"cpu": "450m", "memory": "128Mi"}}

    kube_config = util.KubeInClusterConfigLoader()
    workers = [
        BuildPod(
            f"worker-{number}",
            image="buildbot/buildbot-worker:v4.3.0",
            kube_config=kube_config,
            namespace=os.environ["NAMESPACE"],
            masterFQDN=os.environ["POD_IP"],
            max_builds=1,
            missing_timeout=24 * 3600,  # includes the time that the Pod waits for its turn
        )
        for number in range(12)
    ]
    # Each change starts 24 builds.
    shards = [f"shard-{number}" for number in range(24)]
    test = util.BuildFactory([steps.ShellCommand(command=["sleep", "20"])])

    BuildmasterConfig = {
        "workers": workers,
        "protocols": {"pb": {"port": 9989}},
        "change_source": changes.PBChangeSource(port="tcp:9999:interface=127.0.0.1"),
        "schedulers": [schedulers.AnyBranchScheduler(name="all", builderNames=shards)],
        "builders": [
            util.BuilderConfig(name=shard, workernames=[w.name for w in workers], factory=test)
            for shard in shards
        ],
        "buildbotNetUsageData": None,
    }
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: buildbot}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: buildbot}
rules:
  - {apiGroups: [""], resources: [pods], verbs: [create, delete]}
  - {apiGroups: [""], resources: [pods/status], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: buildbot}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: buildbot}
subjects: [{kind: ServiceAccount, name: buildbot}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: master}
spec:
  strategy: {type: Recreate}
  selector: {matchLabels: {app: buildbot}}
  template:
    metadata:
      # Without this tier the master would be preemptible, and builds could evict it.
      labels: {app: buildbot, mezzo.dev/tier: production}
    spec:
      serviceAccountName: buildbot
      containers:
        - name: master
          image: buildbot/buildbot-master:v4.3.0
          workingDir: /state
          command:
            - sh
            - -ec
            - |
              buildbot create-master --force --no-logrotate --config /config/master.cfg
              exec twistd --nodaemon --pidfile= --python buildbot.tac
          env:
            - {name: NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
            - {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
          readinessProbe: {tcpSocket: {port: 9989}}
          resources: {requests: {cpu: 100m, memory: 256Mi}}
          volumeMounts: [{name: config, mountPath: /config}, {name: state, mountPath: /state}]
      volumes: [{name: config, configMap: {name: buildbot}}, {name: state, emptyDir: {}}]
