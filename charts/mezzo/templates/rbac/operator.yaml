{{- $name := include "mezzo.fullname" . -}}
{{- $cluster := include "mezzo.clusterName" . -}}
{{- $labels := include "mezzo.labels" (dict "root" . "component" "operator") -}}
{{- $account := include "mezzo.operator.serviceAccount" . -}}
{{- $namespace := .Release.Namespace -}}
{{- $missing := include "mezzo.missingNamespaces" . | fromJsonArray -}}
{{- if .Values.operator.serviceAccount.create }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $account }}
  namespace: {{ $namespace }}
  labels:
    {{- $labels | nindent 4 }}
  {{- with .Values.operator.serviceAccount.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
# The Deployment and the DaemonSet mount a token of their own.
automountServiceAccountToken: false
{{- end }}
{{- if .Values.rbac.create }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $cluster }}-operator
  labels:
    {{- $labels | nindent 4 }}
rules:
  - apiGroups: [""]
    resources: [nodes, namespaces]
    verbs: [get, list, watch]
  # Preemption chooses victims whose budgets allow the eviction.
  - apiGroups: [policy]
    resources: [poddisruptionbudgets]
    verbs: [list, watch]
  # A suggested request must not make an autoscaler add instances.
  - apiGroups: [autoscaling]
    resources: [horizontalpodautoscalers]
    verbs: [list, watch]
  # A job gets its Service as soon as the name is free.
  - apiGroups: [""]
    resources: [services]
    verbs: [list, watch]
  # Publishes mezzo.dev/revocable-cpu and -memory as extended resources.
  - apiGroups: [""]
    resources: [nodes/status]
    verbs: [patch]
  {{- if and .Values.agent.enabled .Values.agent.labelNodes }}
  # The admission policy restricts it to hardware labels.
  - apiGroups: [""]
    resources: [nodes]
    verbs: [patch]
  {{- end }}
  {{- if .Values.rbac.markAgentGone }}
  - apiGroups: [""]
    resources: [nodes]
    verbs: [delete]
  {{- end }}
  # The ledger counts every Pod of a node, whatever its namespace.
  - apiGroups: [""]
    resources: [pods]
    verbs: [get, list, watch]
  - apiGroups: [mezzo.dev]
    resources: ["*"]
    verbs: [get, list, watch]
  # The operator writes the status of all kinds; users write the spec.
  - apiGroups: [mezzo.dev]
    resources: [agents]
    verbs: [create, update, patch, delete]
  - apiGroups: [mezzo.dev]
    resources: [roles, quotas, reservations, maintenancewindows]
    verbs: [create, update, patch, delete]
  # At their expiry.
  - apiGroups: [mezzo.dev]
    resources: [stages]
    verbs: [delete]
  - apiGroups: [mezzo.dev]
    resources: ["*/status", "*/finalizers"]
    verbs: [get, update, patch]
  - apiGroups: ["", events.k8s.io]
    resources: [events]
    verbs: [create, patch]
  # Persistent volumes of frameworks; the admission policy restricts them to one folder of the nodes.
  - apiGroups: [""]
    resources: [persistentvolumes]
    verbs: [get, list, create, delete]
  # For their binding mode: whether claims wait for their first Pod.
  - apiGroups: [storage.k8s.io]
    resources: [storageclasses]
    verbs: [get, list]
  # For how many volumes each node can attach.
  - apiGroups: [storage.k8s.io]
    resources: [csinodes, volumeattachments]
    verbs: [list]
  # For which devices are free, for jobs that claim some.
  - apiGroups: [resource.k8s.io]
    resources: [resourceclaims, resourceclaimtemplates, resourceslices, deviceclasses, devicetaintrules]
    verbs: [get, list]
  {{- if .Values.operator.deviceResources }}
  # To count devices as resources of agents and tasks.
  - apiGroups: [resource.k8s.io]
    resources: [resourceclaims, resourceslices, deviceclasses, devicetaintrules]
    verbs: [watch]
  {{- end }}
  # To detect another Mezzo in the cluster by its lease.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [list]
  # To tell the Lease of another release from a tenant's.
  - apiGroups: [flowcontrol.apiserver.k8s.io]
    resources: [flowschemas]
    verbs: [list]
  # To authenticate and authorize the callers of the HTTP API.
  - apiGroups: [authentication.k8s.io]
    resources: [tokenreviews]
    verbs: [create]
  - apiGroups: [authorization.k8s.io]
    resources: [subjectaccessreviews]
    verbs: [create]
  {{- if .Values.rbac.impersonate.enabled }}
  - apiGroups: [""]
    resources: [serviceaccounts]
    verbs: [impersonate]
    {{- with .Values.rbac.impersonate.serviceAccounts }}
    resourceNames:
      {{- toYaml . | nindent 6 }}
    {{- end }}
  {{- range $kind := list "users" "groups" }}
  {{- with index $.Values.rbac.impersonate $kind }}
  - apiGroups: [""]
    resources: [{{ $kind }}]
    verbs: [impersonate]
    resourceNames:
      {{- toYaml . | nindent 6 }}
  {{- end }}
  {{- end }}
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $cluster }}-operator
  labels:
    {{- $labels | nindent 4 }}
  annotations:
    {{- include "mezzo.contents" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ $cluster }}-operator
subjects:
  - kind: ServiceAccount
    name: {{ $account }}
    namespace: {{ $namespace }}
---
# Write access in the namespaces where tasks run.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $cluster }}-operator-tasks
  labels:
    {{- $labels | nindent 4 }}
rules:
  - apiGroups: [""]
    resources: [pods]
    verbs: [create, patch, delete, deletecollection]
  - apiGroups: [""]
    resources: [pods/eviction]
    verbs: [create]
  # To give held room to an admitted Pod that has no gate, and to start a part of a PodGroup.
  - apiGroups: [""]
    resources: [pods/binding]
    verbs: [create]
  # The runner's lines say which processes of a task work, for its job's status and updates.
  - apiGroups: [""]
    resources: [pods/log]
    verbs: [get]
  # For the kubelet's last result of a probe that keeps a task unready.
  - apiGroups: [events.k8s.io]
    resources: [events]
    verbs: [list]
  # To name the chosen agent to kube-scheduler, for guests and for tasks whose claims it binds.
  - apiGroups: [""]
    resources: [pods/status]
    verbs: [patch]
  # To resize the Pod of a custom executor when tasks start and end.
  - apiGroups: [""]
    resources: [pods/resize]
    verbs: [patch]
  - apiGroups: [""]
    resources: [persistentvolumeclaims]
    verbs: [get, list, create, patch, delete]
  # To preempt for no more Pods than the namespace admits.
  - apiGroups: [""]
    resources: [resourcequotas]
    verbs: [list]
  - apiGroups: [mezzo.dev]
    resources: [servicejobs, cronjobs, adhocjobs, frameworks]
    verbs: [create, update, patch, delete]
  - apiGroups: [""]
    resources: [services]
    verbs: [get, list, watch, create, update, patch, delete]
  # The parameters of a stage.
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [mezzo-stage]
    verbs: [get, create, update, patch]
  # Only an admission policy checks the verb admit: it allows removing the gate of a Pod.
  - apiGroups: [mezzo.dev]
    resources: [podsets]
    verbs: [create, update, patch, delete, admit]
  # To extend and restore the deadline of a Job whose Pod waits, and to learn whether a successor of a Pod will come.
  - apiGroups: [batch]
    resources: [jobs]
    verbs: [get, list, watch, patch]
  - apiGroups: [apps]
    resources: [deployments, replicasets, statefulsets]
    verbs: [get]
  # To see when Kueue's labels change on the owner of a waiting Pod.
  - apiGroups: [apps]
    resources: [deployments, statefulsets]
    verbs: [list, watch]
  # To read the minimum of a gang that Kubernetes describes.
  - apiGroups: [scheduling.k8s.io]
    resources: [podgroups]
    verbs: [get]
  {{- $groups := dict "JobSet" "jobset.x-k8s.io" "LeaderWorkerSet" "leaderworkerset.x-k8s.io" "RayCluster" "ray.io" }}
  {{- range .Values.guests.gangsOf }}
  # To read the parts of its gangs.
  - apiGroups: [{{ get $groups . | default "kubeflow.org" }}]
    resources: [{{ lower . }}s{{ if eq . "RayCluster" }}, rayjobs{{ end }}]
    verbs: [get, list, watch]
  {{- if eq . "JobSet" }}
  # To read the queue label of the TrainJob that owns a JobSet.
  - apiGroups: [trainer.kubeflow.org]
    resources: [trainjobs]
    verbs: [get]
  {{- end }}
  {{- end }}
  # To stop an object at its kueue.x-k8s.io/max-exec-time-seconds. The policy run-limits allows nothing else.
  - apiGroups: [batch]
    resources: [jobs/status]
    verbs: [patch]
  {{- range include "mezzo.queued.customKinds" . | fromJsonArray }}
  - {{ toJson (set . "verbs" (list "patch")) }}
  {{- end }}
  # The budget of a job's sla.minAvailable.
  - apiGroups: [policy]
    resources: [poddisruptionbudgets]
    verbs: [get, create, patch, delete]
  - apiGroups: [apps]
    resources: [controllerrevisions]
    verbs: [get, list, watch, create, update, patch, delete]
{{- if .Values.operator.watchNamespaces }}
{{- range .Values.operator.watchNamespaces }}
{{- if has . $missing }}{{ continue }}{{ end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $cluster }}-operator-tasks
  namespace: {{ . }}
  labels:
    {{- $labels | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ $cluster }}-operator-tasks
subjects:
  - kind: ServiceAccount
    name: {{ $account }}
    namespace: {{ $namespace }}
{{- end }}
{{- else }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $cluster }}-operator-tasks
  labels:
    {{- $labels | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ $cluster }}-operator-tasks
subjects:
  - kind: ServiceAccount
    name: {{ $account }}
    namespace: {{ $namespace }}
{{- end }}
{{- range $in, $privileges := .Values.rbac.taskPrivileges }}
{{- if has $in $missing }}{{ continue }}{{ end }}
---
# The admission policy of task Pods checks this permission; no API serves such a resource.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $cluster }}-task-privileges
  namespace: {{ $in }}
  labels:
    {{- $labels | nindent 4 }}
rules:
  - apiGroups: [mezzo.dev]
    resources: [taskprivileges]
    resourceNames:
      {{- toYaml $privileges | nindent 6 }}
    verbs: [use]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $cluster }}-task-privileges
  namespace: {{ $in }}
  labels:
    {{- $labels | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $cluster }}-task-privileges
subjects:
  - kind: ServiceAccount
    name: {{ $account }}
    namespace: {{ $namespace }}
{{- end }}
{{- range $in, $config := .Values.rbac.followConfig }}
{{- if has $in $missing }}{{ continue }}{{ end }}
---
# By name: without names a rule would allow all objects of the kind.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $cluster }}-follow-config
  namespace: {{ $in }}
  labels:
    {{- $labels | nindent 4 }}
rules:
  {{- range $kind := list "configMaps" "secrets" }}
  {{- with index $config $kind }}
  - apiGroups: [""]
    resources: [{{ lower $kind }}]
    resourceNames:
      {{- toYaml . | nindent 6 }}
    verbs: [get]
  {{- end }}
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $cluster }}-follow-config
  namespace: {{ $in }}
  labels:
    {{- $labels | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $cluster }}-follow-config
subjects:
  - kind: ServiceAccount
    name: {{ $account }}
    namespace: {{ $namespace }}
{{- end }}
{{- range $in, $secrets := .Values.rbac.noticeSecrets }}
{{- if and $secrets (not (has $in $missing)) }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $cluster }}-notice-secrets
  namespace: {{ $in }}
  labels:
    {{- $labels | nindent 4 }}
rules:
  - apiGroups: [""]
    resources: [secrets]
    resourceNames:
      {{- toYaml $secrets | nindent 6 }}
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $cluster }}-notice-secrets
  namespace: {{ $in }}
  labels:
    {{- $labels | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $cluster }}-notice-secrets
subjects:
  - kind: ServiceAccount
    name: {{ $account }}
    namespace: {{ $namespace }}
{{- end }}
{{- end }}
---
# Leader election, and Mezzo's own Pods: stand-ins, placeholders, and those that create and remove folders of volumes.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}-operator
  namespace: {{ $namespace }}
  labels:
    {{- $labels | nindent 4 }}
rules:
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [get, list, watch, create, update, patch]
  - apiGroups: [""]
    resources: [pods]
    verbs: [create, delete]
  - apiGroups: [""]
    resources: [pods/status]
    verbs: [patch]
  # Placeholders leave room in these for the chart's Pods.
  - apiGroups: [""]
    resources: [resourcequotas]
    verbs: [list]
  # The measured usage of guests, for the next leader.
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: {{ include "mezzo.guests.sizingMaps" . }}
    verbs: [get, create, patch]
  # The past use of roles, and up to when the Pods without an admission are checked against their limits, likewise.
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [mezzo-past-use, mezzo-checked]
    verbs: [get, create, patch]
  # To stop the old Pods of Mezzo's own Deployments if a new one finds no room beside them.
  - apiGroups: [apps]
    resources: [replicasets]
    verbs: [get]
  - apiGroups: [apps]
    resources: [replicasets/scale]
    verbs: [patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}-operator
  namespace: {{ $namespace }}
  labels:
    {{- $labels | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $name }}-operator
subjects:
  - kind: ServiceAccount
    name: {{ $account }}
    namespace: {{ $namespace }}
{{- end }}
