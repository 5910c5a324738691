# Applied over on.yaml: the values that d61e1363 added.
podSecurityContext:
  runAsNonRoot: false
  runAsUser: 1001
  runAsGroup: 1002
  fsGroup: 1003
  seccompProfile: {type: Unconfined}
containerSecurityContext:
  allowPrivilegeEscalation: true
  readOnlyRootFilesystem: false
  capabilities: {drop: [NET_RAW]}
operator:
  fetcherPullSecrets: [operator-fetcher-pull-secrets]
  updateWebhooks: ["https://operator.update-webhooks/"]
  priorityClasses: {production: class-production, preemptible: class-preemptible, revocable: class-revocable}
  extraVolumes: [{name: operator-extra-volumes, emptyDir: {}}]
  extraVolumeMounts: [{name: operator-extra-volumes, mountPath: /operator/extraVolumeMounts}]
  runtimeClassName: operator-runtime-class-name
journal:
  store:
    enabled: true
    size: 11Gi
    storageClassName: journal-storage-class-name
    clusterIP: 192.0.2.3
    resources: {requests: {cpu: 51m, memory: 129Mi}, limits: {memory: 513Mi}}
    nodeSelector: {journal.store.nodeSelector: x}
    tolerations: [{key: journal.store.tolerations, operator: Exists}]
    priorityClassName: journal-priority-class-name
    runtimeClassName: journal-runtime-class-name
  days: 33
agent:
  logLevel: warn
  extraVolumes: [{name: agent-extra-volumes, emptyDir: {}}]
  extraVolumeMounts: [{name: agent-extra-volumes, mountPath: /agent/extraVolumeMounts}]
  runtimeClassName: agent-runtime-class-name
  labelNodes: true
  actuator:
    enabled: true
    hostCgroups: /sys/fs/cgroup/agent/actuator/hostCgroups
    lendMemory: true
    seLinuxOptions: {type: agent.actuator.seLinuxOptions}
    extraArgs: [--agent.actuator.extraArgs]
    resources: {requests: {cpu: 102m, memory: 71Mi}, limits: {memory: 130Mi}}
console:
  enabled: true
  clusterName: console.clusterName
  readOnly: true
  tlsSecretName: console-tls-secret-name
  prometheusUrl: http://console.prometheus-url
  service: {type: LoadBalancer, port: 18090, annotations: {console.service.annotations: x}}
  logLevel: error
  extraArgs: [--console.extraArgs]
  extraEnv: [{name: CONSOLE_EXTRA_ENV, value: x}]
  extraVolumes: [{name: console-extra-volumes, emptyDir: {}}]
  extraVolumeMounts: [{name: console-extra-volumes, mountPath: /console/extraVolumeMounts}]
  resources: {requests: {cpu: 52m, memory: 259Mi}, limits: {memory: 769Mi}}
  podAnnotations: {console.podAnnotations: x}
  podLabels: {console.podLabels: x}
  nodeSelector: {console.nodeSelector: x}
  tolerations: [{key: console.tolerations, operator: Exists}]
  affinity: {podAffinity: {console.affinity: x}}
  priorityClassName: console-priority-class-name
  runtimeClassName: console-runtime-class-name
service:
  labels: {service.labels: x}
rbac:
  impersonate: {users: [rbac.impersonate.users], groups: [rbac.impersonate.groups]}
  taskPrivileges: {operator-watch-namespaces: [privileged]}
  followConfig: {operator-watch-namespaces: {configMaps: [rbac-follow-config-maps], secrets: [rbac-follow-config-secrets]}}
serviceMonitor:
  annotations: {serviceMonitor.annotations: x}
  relabelings: [{targetLabel: serviceMonitor_relabelings, replacement: x}]
  metricRelabelings: [{targetLabel: serviceMonitor_metricRelabelings, replacement: x}]
prometheusRule:
  annotations: {prometheusRule.annotations: x}
dashboard:
  annotations: {dashboard.annotations: x}
uninstall: {startTimeoutSeconds: 61}
