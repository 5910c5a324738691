# Default values of the Mezzo chart. values.schema.json checks every one of them: an unknown or misspelt key is refused.

# Replaces "mezzo" in the names of the objects.
nameOverride: ""
# Replaces the whole "<release>-mezzo" prefix of the names of the objects.
fullnameOverride: ""
# Labels put on every object of the release.
commonLabels: {}

openshift:
  # Let OpenShift pick the user of the release's Pods, and of tasks that name none. Also lets the node agent use the constraint
  # `privileged`, opens the DNS port 5353 in networkPolicy, and adapts alerts and dashboards to the monitoring of user workloads.
  enabled: false

# Security context of all Pods of the release. `null` omits a field.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 65532
  runAsGroup: 65532
  fsGroup: 65532
  seccompProfile: {type: RuntimeDefault}
# Security context of their containers.
containerSecurityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}

image:
  # Registry host, put before the repository when set.
  registry: ""
  # No public registry has this image: build it, push it to your registry and name it here (docs/guide/install.md).
  repository: mezzo
  # Empty: the chart's appVersion.
  tag: ""
  # "sha256:…": pins the image; wins over the tag.
  digest: ""
  # The chart checks that the image has the chart's version. Name that version here to skip the checks until the next version.
  acceptFor: ""
  pullPolicy: IfNotPresent
# Names of Secrets with registry credentials: [{name: my-registry}].
imagePullSecrets: []

crds:
  # Install and upgrade the CRDs of mezzo.dev with the release.
  enabled: true
  # On uninstall keep the CRDs, and with them every Mezzo object (and, see uninstall.tasks, the tasks).
  keep: true

apiServer:
  # Address of the API server as Pods reach it. Empty: what the kubelet puts into the Pod (the `kubernetes` Service).
  # Set both where Services are not routed.
  host: ""
  port: ""

operator:
  # One leads, the others are on standby; 2 survive the loss of a node.
  replicas: 2
  # Image of tasks whose framework names none (a Mesos CommandInfo without container).
  defaultTaskImage: busybox:1.36
  # Folder on every node for the persistent volumes of frameworks. It must survive a restart of the node.
  volumeRoot: /var/lib/mezzo/volumes
  # Image with sh, mkdir, chmod and rm, which create and remove the folders of volumes there; defaultTaskImage when empty.
  volumeImage: ''
  # Mezzo's own image fetches the URIs of framework tasks, and provides the runner of processes. Names of the Secrets to pull it with, such
  # as [my-registry]; create them in the namespaces of these tasks. Empty: the image needs none, or the service accounts of the tasks have
  # them. If you name any, Kubernetes ignores those of the service account for these tasks: name the ones that their own images need too.
  fetcherPullSecrets: []
  # How the runner gets into tasks with processes. `copy` works everywhere, and writes about 130 MiB per task. `image` mounts
  # Mezzo's image instead, and needs image volumes on all nodes (Kubernetes 1.35, with containerd 2.1 or CRI-O).
  runnerVolume: copy
  # Default namespace of framework tasks.
  frameworkNamespace: default
  # Audience of the bearer tokens of frameworks and node agents. Tokens for the API server itself are refused.
  audience: mezzo
  # Secret in the release's namespace with one key per principal, its value the password: lets old frameworks log in
  # with HTTP Basic.
  basicAuthSecret: ""
  # trace, debug, info, warn, error
  logLevel: info
  # Namespaces in which tasks may run and Pods are gated. Empty: all but the release's own and kube-*. With a list, the operator's
  # account has write access to these namespaces only, and only they accept its Pods.
  # Reads stay cluster-wide: the ledger counts every Pod.
  watchNamespaces: []
  # URLs that jobs may name as webhooks in update.steps; each allows all paths below it: ["https://gate.example.com/checks"].
  # The operator calls them from inside the cluster, so list no service that trusts every caller in the cluster.
  updateWebhooks: []
  # URLs that jobs and roles may name in spec.notify, by the same rules: ["https://hooks.slack.com/services/T0123456"].
  noticeWebhooks: []
  # Resources that do not count towards the shares that order roles and jobs: [gpus]. Quotas still count them.
  fairnessExclude: []
  # Node labels by which the members of a gang, and tasks with devices, are kept close together, the widest first: [example.com/block, example.com/rack].
  topologyLevels: []
  # Resource that the devices of each DeviceClass count as in quotas, shares and preemption: {gpu.nvidia.com: gpus}.
  deviceResources: {}
  # Whether top-level roles take occupied capacity back from each other. Below them, spec.sharing of each Role applies.
  sharing:
    # Never: no task is stopped for a share, and unused guarantees stay free. Guarantee: unused guarantees are lent to preemptible
    # tasks, and taken back. FairShare: fair shares are taken back too. `mezzo what-if --reclaim` lists what a change would stop.
    reclaim: Never
    # How long an instance must be pending before it reclaims, or before tasks move for it.
    afterSeconds: 30
    # How long a task runs before it can be reclaimed.
    minRunSeconds: 300
    # If set, usage history lowers a role's weight, and use of this age counts half: 86400 is a day. From 60 to 7776000.
    halfLifeSeconds: null
    # Whether tasks move to other nodes if that lets a waiting task start. `mezzo what-if` then lists the moves for a job.
    move: false
  # PriorityClass of the Pods of each tier, by which kube-scheduler and kubelets choose which Pods to evict. A class named here
  # must exist. Tasks get it when they start.
  priorityClasses:
    production: ""
    preemptible: ""
    # Empty: the lowest class, which the chart creates.
    revocable: ""
  # Bounds of the HTTP API, by flag: {max-streams: 500, calls-per-second: 200, stream-records: 20000}. Also
  # max-streams-per-principal, stream-buffer-kb and body-max-kb; `operator --help` shows the defaults.
  limits: {}
  # More flags of the operator: ["--flag", "value"].
  extraArgs: []
  # More environment: [{name: X, value: y}].
  extraEnv: []
  # More volumes of the Pod, and their mounts in its container.
  extraVolumes: []
  extraVolumeMounts: []
  # Measured: 180 MB without tasks. 10,000 tasks on 500 nodes, with 10 replaced per second: up to 450 MB and 0.7 cores.
  # With 100 replaced per second they need 510 MB or more and 1.2 cores, so request 640Mi then.
  # 100,000 on 5,000 nodes, with 100 replaced per second: about 1,400 MB and 1.2 cores.
  # The default memory suits up to 10,000 tasks; request 600m CPU if they change that often. 100,000 need 1500m and 2560Mi.
  # Node's heap limit follows the container: it is half of the memory limit. See docs/guide/production.md.
  resources:
    requests: {cpu: 200m, memory: 512Mi}
    limits: {memory: 1Gi}
  serviceAccount:
    create: true
    # Empty: "<fullname>-operator".
    name: ""
    annotations: {}
  podAnnotations: {}
  podLabels: {}
  nodeSelector: {}
  tolerations: []
  # Empty: prefer different nodes.
  affinity: {}
  # Empty: spread over zones and nodes, as far as possible.
  topologySpreadConstraints: []
  # Empty, here and for the other components: the chart's class, which ranks above all tenants. The operator then frees capacity for the Pod.
  priorityClassName: ""
  runtimeClassName: ""
  terminationGracePeriodSeconds: 30
  # Run in a user namespace of its own (needs node support). Empty: cluster default.
  hostUsers: null
  podDisruptionBudget:
    # Created only when replicas > 1: with one replica it would block every drain.
    enabled: true
    maxUnavailable: 1
  livenessProbe: {periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6, initialDelaySeconds: 15}
  readinessProbe: {periodSeconds: 5, timeoutSeconds: 3, failureThreshold: 3}

# Pods of other controllers. In a namespace with the label mezzo.dev/admit=true, new Pods wait for Mezzo behind a scheduling gate.
guests:
  # What sets the gate. policy: a MutatingAdmissionPolicy. webhook: the operator. auto: the policy where the API server has that
  # kind, else the webhook. none: only Pods whose template has the gate wait.
  gate: auto
  # When no operator has led for this long (30 or more), a watchdog lets gated Pods through; while the webhook does not answer, new
  # Pods get no gate. never: no watchdog runs, gated Pods wait, and while the webhook does not answer, new Pods are refused.
  # Either way the gate lapses when the release's namespace is deleted.
  releaseAfterSeconds: 300
  # Kinds whose Pods start as gangs without any label: JobSet (with TrainJob), LeaderWorkerSet, RayCluster (with RayJob), PyTorchJob, MPIJob,
  # TFJob, XGBoostJob, JAXJob, PaddleJob.
  # The operator may then read these objects.
  gangsOf: []
  # The webhook also refuses unknown fields in podTemplates, unless gate is none.
  webhook:
    # Port of the operator's Pods. It has the kubelet's number, which firewalls usually leave open for the API server.
    port: 10250
    # By default the chart generates a certificate for ten years, and upgrades keep it. Argo CD and `helm template` would generate
    # another each time: let cert-manager issue it, or bring your own.
    certManager: false
    # Your own Secret in the release's namespace with tls.crt and tls.key, for the name <fullname>-webhook.<namespace>.svc.
    secretName: ""
    # The CA certificate of that Secret, as PEM.
    caBundle: ""
  # The watchdog has the operator's nodeSelector, node affinity, tolerations and priorityClassName.
  watchdog:
    # An existing account. Empty: the chart creates one; without rbac.create, no watchdog runs.
    serviceAccountName: ""
    resources:
      # Measured while idle: 84 MB, of which 52 MB (the Node binary) are shared by Pods of one image.
      # It requests nothing, so that a rollout on a full cluster cannot give it the capacity of a restarting node agent or journal.
      requests: {cpu: "0", memory: "0"}
      limits: {memory: 256Mi}

# The address of a task in your own log store, for the console and mezzo task links. Its placeholders are {namespace}, {pod}, {job},
# {agent}, {from}, {to}, {fromMs} and {toMs}. Every user of Mezzo can read it.
logUrl: ""

# What happened to tasks and jobs, and why, long after their Pods are gone: GET /api/journal of every replica. It is kept in
# one of two places, or nowhere; the notes after an install or upgrade say where.
journal:
  store:
    # Keep it in a Pod of the release, in a file on a volume. While that Pod is away, entries wait in the operator.
    # null: a new installation does where the default storage class makes volumes, and an upgrade leaves it as it is. Argo CD
    # and `helm template` cannot see that, and need true.
    enabled: null
    # Of the volume, 512Mi or more. Empty: 10Gi, or that of the claim that exists, since an uninstall leaves it. Before the volume
    # is full, the oldest entries go.
    size: ""
    # Empty: the cluster's default.
    storageClassName: ""
    # A fixed address, for clusters without DNS. Empty: the cluster picks one.
    clusterIP: ""
    resources:
      requests: {cpu: 50m, memory: 128Mi}
      limits: {memory: 512Mi}
    # Empty: as for the operator.
    nodeSelector: {}
    # Empty: as for the operator.
    tolerations: []
    priorityClassName: ""
    runtimeClassName: ""
  # Or keep it in your PostgreSQL: a Secret in the release's namespace whose key `url` is
  # postgres://mezzo:PASSWORD@db.example.com/mezzo.
  secret: ""
  # Port of that database, which networkPolicy opens, also for the Pod of `store`, so that its journal can be copied there.
  port: 5432
  # Days after which entries are deleted. The records of each role's usage do not expire.
  days: 30

agent:
  # The node agent: hardware inventory, usage of tasks, revocable capacity. Its Pods mount the node's /proc and /sys
  # read-only, which the Pod Security level `baseline` refuses: the release's namespace needs `privileged`.
  enabled: true
  # Where the node agent reports usage. Empty: the release's Service, https://<fullname>.<namespace>:<service.httpsPort>/agent/v1/report.
  # May use variables of the Pod: https://$(HOST):8443/agent/v1/report with HOST from extraEnv.
  reportUrl: ""
  # The node agent finds the kubelet's --cgroup-root by the cgroup of its own Pod, and uses this only if that fails. May use $(MEZZO_NODE_NAME).
  cgroupRoot: /
  # debug, info, warn, error
  logLevel: info
  livenessProbe: {periodSeconds: 15, timeoutSeconds: 5, failureThreshold: 4, initialDelaySeconds: 15}
  extraArgs: []
  extraEnv: []
  extraVolumes: []
  extraVolumeMounts: []
  resources:
    # Measured: 62 MB with 250 Pods on the node, of which about 40 MB (the Node binary) are shared by Pods of one image.
    requests: {cpu: 20m, memory: 80Mi}
    limits: {memory: 256Mi}
  serviceAccount:
    create: true
    # Empty: "<fullname>-agent".
    name: ""
    annotations: {}
  podAnnotations: {}
  podLabels: {}
  nodeSelector: {}
  # Run the node agent on every node whose tasks are to be measured.
  tolerations:
    - operator: Exists
  # Empty: avoid the nodes of Fargate and Virtual Kubelet.
  affinity: {}
  priorityClassName: ""
  runtimeClassName: ""
  updateStrategy:
    type: RollingUpdate
    rollingUpdate: {maxUnavailable: 10%}
  # Label nodes with their hardware, under the names of node-feature-discovery. The labels that it sets itself stay unchanged.
  labelNodes: false
  # Paths on the node.
  hostProc: /proc
  hostSys: /sys
  # Where the kubelet keeps Pods and their logs; read only with mesosApi.
  hostPods: /var/lib/kubelet/pods
  hostPodLogs: /var/log/pods
  actuator:
    # Return idle CPU to its owners at once: a container beside the node agent limits the CPU of revocable Pods, and asks the operator to
    # evict one if that is not enough. Revocable Pods then keep their own CPU limits, and may burst. Without it, the CPU limit of
    # each is the idle CPU that it requested. It runs as root without any capability, and can write only the cgroups of BestEffort and Burstable Pods.
    enabled: false
    # Cgroup directory of BestEffort Pods, the same on every node. The default is for systemd and cgroup v2; with the cgroupfs driver it
    # is /sys/fs/cgroup/kubepods/besteffort, on cgroup v1 /sys/fs/cgroup/cpu/kubepods/besteffort. The directory of Burstable Pods
    # beside it is mounted too.
    hostCgroups: /sys/fs/cgroup/kubepods.slice/kubepods-besteffort.slice
    # Offer idle memory too, on nodes whose Agent allows it (spec.overcommit.revocableMemory). A task that uses idle memory is killed when its
    # node runs short.
    lendMemory: false
    # Where SELinux is enforced (OpenShift), a type that may write cgroups, such as {type: spc_t}.
    seLinuxOptions: {}
    extraArgs: []
    resources:
      # On a busy node it gets only what it requests.
      requests: {cpu: 100m, memory: 60Mi}
      limits: {memory: 128Mi}
  mesosApi:
    # Serve what old clients read from a Mesos agent: /state, /files/…, /monitor/statistics. Each caller sees its own tasks.
    # The node agent then runs as root with CAP_DAC_READ_SEARCH alone, to read the files of tasks; it can write nothing.
    enabled: false
    port: 5051
    # Listen on the node's address too, where clients expect Mesos agents.
    hostPort: false
  executorApi:
    # Serve the executor API of a Mesos agent, behind a Service, for frameworks with custom executors.
    # Without it tasks with a custom executor are refused.
    enabled: false
    port: 5061

console:
  # The web console, behind a Service of its own: <fullname>-console. People log in with a token for the API server, and have the
  # same permissions there as with kubectl.
  enabled: false
  # Name of the cluster on the pages. Empty: the release's name.
  clusterName: ""
  # Disable all changes in the console, whatever a person may do with kubectl.
  readOnly: false
  # Secret in the release's namespace with tls.crt and tls.key. Empty: plain HTTP, for an ingress that terminates TLS, or for
  # `kubectl port-forward`: browsers keep no login for plain HTTP over the network.
  tlsSecretName: ""
  # Address of a Prometheus that has the metrics of Mezzo (serviceMonitor.enabled), such as http://prometheus.monitoring:9090.
  # Charts then reach back for a month. Empty: they begin when the console was started.
  prometheusUrl: ""
  service:
    type: ClusterIP
    port: 8090
    annotations: {}
  # trace, debug, info, warn, error
  logLevel: info
  # More flags of the console: ["--flag", "value"].
  extraArgs: []
  extraEnv: []
  extraVolumes: []
  extraVolumeMounts: []
  # Estimated for 5,000 nodes with 50,000 tasks.
  resources:
    requests: {cpu: 50m, memory: 256Mi}
    limits: {memory: 768Mi}
  podAnnotations: {}
  podLabels: {}
  nodeSelector: {}
  tolerations: []
  affinity: {}
  priorityClassName: ""
  runtimeClassName: ""

# The operator always serves TLS on service.httpsPort, with a certificate that it creates and renews itself.
tls:
  # Serve the API unencrypted too, on service.httpPort, for Mesos clients that know no TLS. false closes that port.
  plainPort: true
  # Serve service.httpPort over TLS with a certificate of yours, and let the release's Pods call that port. No plain API is left
  # then. A standby redirects to the address of the leader's Pod: clients that follow must still check your certificate for the
  # original name, as the node agents do; for clients that cannot, run one replica.
  enabled: false
  # Secret in the release's namespace with tls.crt and tls.key, for the name <fullname>.<namespace>. Changes take
  # effect at once. Empty: "<fullname>-tls", which certManager creates.
  secretName: ""
  # Key of that Secret with the CA certificate that node agents and `helm test` trust. Empty: the public CAs.
  caKey: ca.crt
  certManager:
    # Let cert-manager create the Secret. Needs its CRDs.
    enabled: false
    issuerRef: {name: "", kind: Issuer, group: cert-manager.io}
    # Names and addresses besides those of the Service.
    dnsNames: []
    ipAddresses: []
    duration: 2160h
    renewBefore: 720h

service:
  type: ClusterIP
  # A fixed address, for clusters without DNS. Empty: the cluster picks one.
  clusterIP: ""
  # Scheduler API, operator API, /livez and /readyz, over TLS with the operator's own certificate.
  httpsPort: 8443
  # /metrics, with that certificate.
  httpsMetricsPort: 8444
  # The same API without TLS, or with the certificate of tls.enabled.
  httpPort: 8080
  # /livez, /readyz and /metrics without TLS.
  metricsPort: 8081
  annotations: {}
  labels: {}

rbac:
  # Create the RBAC roles and bindings of operator and node agent.
  create: true
  # Add the Mezzo kinds to the built-in view, edit and admin roles.
  aggregate: true
  impersonate:
    # Let the operator create the Pods of a framework as the framework's principal.
    enabled: false
    # Service accounts it may impersonate; empty: any. Name only those you need.
    serviceAccounts: []
    # Other users it may impersonate, such as those of HTTP Basic, and their groups; empty: none.
    users: []
    groups: []
  # Let the operator delete the Node object of a node that does not answer. The call MARK_AGENT_GONE of the operator API needs this; its
  # caller must have the same permission. The admission policy allows it only for Nodes that are not Ready.
  markAgentGone: false

  # Privileges on their nodes that jobs with a podTemplate may use, by namespace: privileged (includes the others), host-path,
  # host-network, capabilities (beyond those of the Pod Security level `baseline`), system-priority. All who may create Pods there get it.
  taskPrivileges: {}
    # monitoring: [host-path, host-network]

  # Config maps and secrets that the operator may read, by namespace, for jobs that set update.followConfig. It stores only their hashes.
  followConfig: {}
    # shop: {configMaps: [web], secrets: [db]}

  # Secrets with the address of a receiver (spec.notify) that the operator may read, by namespace. Roles use the release's namespace.
  noticeSecrets: {}
    # shop: [team-chat]

admissionPolicy:
  # ValidatingAdmissionPolicies that restrict the accounts of this release: the operator can create only task Pods without access
  # to their node, in task namespaces, and evict only tasks and managed Pods; a node agent can write only the status of its own node. Another policy
  # protects the fields that a framework sets about itself. Another allows a podTemplate, secrets and config maps in a job only if
  # its author may create Pods in the namespace, and a NodePort, a LoadBalancer or annotations only if they may create Services.
  # Others let Mezzo change nothing in a managed Pod but its admission, and keep users from removing the gate or changing who pays.
  enabled: true
  # Images, without a tag, whose init containers may add NET_ADMIN and NET_RAW in any task without hostNetwork, as a service mesh
  # does that has no CNI plugin: [docker.io/istio/proxyv2]. The author of a podTemplate can use such an image in this way too.
  meshImages: []

# Pods that ask Karpenter or Cluster Autoscaler for nodes while tasks wait for capacity: docs/guide/node-autoscaling.md.
placeholders:
  # null: only for managed Pods, which the gate would hide from an autoscaler. true: also for Mezzo's jobs, frameworks and unused
  # guarantees. false: none.
  enabled: null
  # Maximum number of these Pods. A gang needs one for each member.
  maxPods: 1000
  # From -10 to -1.
  priority: -10

stages:
  # Let the operator create a namespace stage-NAME for a Stage, and bind its owner there. Needs admissionPolicy.enabled, and no
  # operator.watchNamespaces. Stages in existing namespaces work without it.
  createNamespaces: true
  # ClusterRole that the owner gets in that namespace. With admin, owners can let colleagues in.
  ownerRole: edit
  # Labels of these namespaces. Without Pod Security, an owner could run privileged Pods. Without mezzo.dev/admit, no Quota limits its Deployments.
  namespaceLabels:
    mezzo.dev/admit: "true"
    pod-security.kubernetes.io/enforce: baseline
  # DNS domain of the cluster, for the aliases that lead to a base.
  clusterDomain: cluster.local

networkPolicy:
  # Allow only the connections that Mezzo needs. Needs a network plugin that enforces policies.
  enabled: false
  # Who may call the scheduler API (NetworkPolicyPeer list). Empty: every Pod of the cluster.
  apiClients: []
  # Who may scrape metrics. Empty: every Pod of the cluster.
  scrapers: []
  # Ports of the API server that operator and node agent call.
  apiServerPorts: [443, 6443]

serviceMonitor:
  # Needs the Prometheus Operator's CRDs.
  enabled: false
  interval: 30s
  scrapeTimeout: 10s
  labels: {}
  annotations: {}
  # Relabelings of the targets and of their metrics, in the form of the Prometheus Operator.
  relabelings: []
  metricRelabelings: []

prometheusRule:
  # The rules of files/rules.yaml as a PrometheusRule. Needs the Prometheus Operator's CRDs.
  enabled: false
  labels: {}
  annotations: {}
  # Every alert names its section of the manual in the annotation `runbook`. If you publish the folder docs, put its address
  # here: alerts then also get `runbook_url`, such as <manualUrl>/guide/alerts.md#mezzonoleader.
  manualUrl: ""
  # For runbooks of your own, with one file for each alert: `runbook_url` is <runbookUrlBase><alert>.md, unless manualUrl is set.
  runbookUrlBase: ""
  # Changes to single alerts, by name: `enabled: false` removes the alert, every other field replaces that of the rule.
  # alerts: {AllocatedCpuUnused: {for: 12h, labels: {severity: warning}}}
  alerts: {}

dashboard:
  # Grafana dashboards of the cluster, its roles, pools, jobs and nodes, as a ConfigMap for the Grafana sidecar.
  enabled: false
  labels: {grafana_dashboard: "1"}
  # Such as {grafana_folder: Mezzo}.
  annotations: {}

uninstall:
  # Run a hook that removes what only the operator could clean up: finalizers, gates, PodSets, the lease, node resources.
  enabled: true
  # stop: delete all jobs and frameworks and wait for their tasks to end. keep: tasks continue, unmanaged, until Mezzo
  # is installed again. Empty: keep, unless the CRDs are deleted too (crds.keep=false), which deletes all jobs.
  tasks: ""
  # Time for tasks to stop before their finalizers are removed.
  stopTimeoutSeconds: 120
  # Time for the hook to start. If its image cannot be pulled, `helm uninstall` fails after this time.
  startTimeoutSeconds: 60

helmTest:
  # The Pod of `helm test`.
  enabled: true
  # URL of the operator for the test. Empty: that of the release's Service.
  operatorUrl: ""
  extraEnv: []

# More manifests to install with the release; strings are templated.
extraObjects: []
