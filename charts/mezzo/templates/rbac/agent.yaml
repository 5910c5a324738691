{{- if .Values.agent.enabled }}
{{- $cluster := include "mezzo.clusterName" . -}}
{{- $labels := include "mezzo.labels" (dict "root" . "component" "agent") -}}
{{- $account := include "mezzo.agent.serviceAccount" . -}}
{{- if .Values.agent.serviceAccount.create }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $account }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- $labels | nindent 4 }}
  {{- with .Values.agent.serviceAccount.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
automountServiceAccountToken: false
{{- end }}
{{- if .Values.rbac.create }}
---
# The admission policy restricts it to the Agent object of its own node.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $cluster }}-agent
  labels:
    {{- $labels | nindent 4 }}
rules:
  - apiGroups: [mezzo.dev]
    resources: [agents]
    verbs: [get]
  - apiGroups: [mezzo.dev]
    resources: [agents/status]
    verbs: [patch]
  {{- if .Values.openshift.enabled }}
  # The agent needs host paths together with a seccomp profile, and root for some features.
  - apiGroups: [security.openshift.io]
    resources: [securitycontextconstraints]
    resourceNames: [privileged]
    verbs: [use]
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $cluster }}-agent
  labels:
    {{- $labels | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ $cluster }}-agent
subjects:
  - kind: ServiceAccount
    name: {{ $account }}
    namespace: {{ .Release.Namespace }}
{{- end }}
{{- end }}
