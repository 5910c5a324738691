{{- /* Only policy/stages.yaml confines these permissions, so they do not exist without it. */ -}}
{{- if and .Values.rbac.create .Values.admissionPolicy.enabled }}
{{- $cluster := include "mezzo.clusterName" . -}}
{{- $stages := .Values.stages -}}
{{- $labels := include "mezzo.labels" (dict "root" . "component" "operator") -}}
{{- if include "mezzo.stages.createsNamespaces" $ }}
# The operator can only add the label mezzo.dev/admit to a stage's namespace. The garbage collector deletes it with its Stage.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $cluster }}-operator-stages
  labels:
    {{- $labels | nindent 4 }}
rules:
  - apiGroups: [""]
    resources: [namespaces]
    verbs: [create, patch]
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [rolebindings]
    resourceNames: [mezzo-stage-owner]
    verbs: [get, create, patch]
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [clusterroles]
    resourceNames: [{{ $stages.ownerRole | quote }}]
    verbs: [bind]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $cluster }}-operator-stages
  labels:
    {{- $labels | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ $cluster }}-operator-stages
subjects:
  - kind: ServiceAccount
    name: {{ include "mezzo.operator.serviceAccount" . }}
    namespace: {{ .Release.Namespace }}
{{- end }}
{{- end }}
