{{- with include "mezzo.placeholders" . | fromYaml }}
{{- $name := printf "%s-placeholders" (include "mezzo.clusterName" $) -}}
{{- $labels := include "mezzo.labels" (dict "root" $ "component" "operator") -}}
# Owns the placeholder Pods, so Kubernetes deletes them with it.
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata:
  name: {{ .class }}
  labels:
    {{- $labels | nindent 4 }}
value: {{ .priority }}
preemptionPolicy: Never
description: Pods of Mezzo that ask a node autoscaler for room, and never run.
{{- if $.Values.rbac.create }}
{{- $rules := dict
  "ClusterRole" (dict "apiGroups" (list "scheduling.k8s.io") "resources" (list "priorityclasses") "resourceNames" (list .class) "verbs" (list "get"))
  "Role" (dict "apiGroups" (list "") "resources" (list "pods/status") "verbs" (list "patch")) }}
{{- range $kind, $rule := $rules }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}
metadata:
  name: {{ $name }}
  {{- if eq $kind "Role" }}
  namespace: {{ $.Release.Namespace }}
  {{- end }}
  labels:
    {{- $labels | nindent 4 }}
rules:
  {{- list $rule | toYaml | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}Binding
metadata:
  name: {{ $name }}
  {{- if eq $kind "Role" }}
  namespace: {{ $.Release.Namespace }}
  {{- end }}
  labels:
    {{- $labels | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: {{ $kind }}, name: {{ $name }}}
subjects:
  - kind: ServiceAccount
    name: {{ include "mezzo.operator.serviceAccount" $ }}
    namespace: {{ $.Release.Namespace }}
{{- end }}
{{- end }}
{{- end }}
