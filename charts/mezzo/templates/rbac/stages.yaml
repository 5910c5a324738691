{{- /* Only policy/stages.yaml confines these permissions, so they do not exist without it. */ -}}
{{- if and .Values.rbac.create .Values.rbac.aggregate .Values.admissionPolicy.enabled }}
{{- $cluster := include "mezzo.clusterName" . -}}
{{- $stages := .Values.stages -}}
# For developers; bind it yourself. The admission policy lets them change only their own stages.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $cluster }}-stage-creator
  labels:
    {{- include "mezzo.labels" (dict "root" . "component" "users") | nindent 4 }}
rules:
  - apiGroups: [mezzo.dev]
    resources: [stages]
    verbs: [get, list, watch, create, update, patch, delete]
{{- if include "mezzo.stages.createsNamespaces" $ }}
  # Only the admission policy asks for this permission. The operator creates the namespace.
  - apiGroups: [mezzo.dev]
    resources: [stages/namespace]
    verbs: [create]
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [clusterroles]
    resourceNames: [{{ $stages.ownerRole | quote }}]
    verbs: [bind]
{{- end }}
{{- end }}
