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
description: Pods of Mezzo that ask a node autoscaler for capacity, and never run.
{{- if $.Values.rbac.create }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $name }}
  labels:
    {{- $labels | nindent 4 }}
rules:
  - apiGroups: [scheduling.k8s.io]
    resources: [priorityclasses]
    resourceNames: [{{ .class }}]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $name }}
  labels:
    {{- $labels | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ $name }}}
subjects:
  - kind: ServiceAccount
    name: {{ include "mezzo.operator.serviceAccount" $ }}
    namespace: {{ $.Release.Namespace }}
{{- end }}
{{- end }}
