{{- if .Values.console.enabled }}
{{- $cluster := include "mezzo.clusterName" . -}}
{{- $account := printf "%s-console" (include "mezzo.fullname" .) -}}
{{- $labels := include "mezzo.labels" (dict "root" . "component" "console") -}}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $account }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- $labels | nindent 4 }}
automountServiceAccountToken: false
{{- if .Values.rbac.create }}
---
# A path of the operator, not of the API server: on the API server the console always acts as the person who is logged in.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $cluster }}-console
  labels:
    {{- $labels | nindent 4 }}
rules:
  - nonResourceURLs: [/console/feed]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $cluster }}-console
  labels:
    {{- $labels | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ $cluster }}-console
subjects:
  - kind: ServiceAccount
    name: {{ $account }}
    namespace: {{ .Release.Namespace }}
{{- end }}
{{- end }}
