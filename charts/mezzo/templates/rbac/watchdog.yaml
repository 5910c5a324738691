{{- $account := include "mezzo.watchdog.serviceAccount" . -}}
{{- if and $account .Values.rbac.create }}
{{- $name := printf "%s-watchdog" (include "mezzo.clusterName" .) -}}
{{- $labels := include "mezzo.labels" (dict "root" . "component" "watchdog") -}}
{{- if not .Values.guests.watchdog.serviceAccountName }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $account }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- $labels | nindent 4 }}
automountServiceAccountToken: false
{{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $name }}
  labels:
    {{- $labels | nindent 4 }}
rules:
  # In all namespaces, because the leader may belong to another release.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: [mezzo-operator]
    verbs: [list]
  # To tell the Lease of another release from a tenant's.
  - apiGroups: [flowcontrol.apiserver.k8s.io]
    resources: [flowschemas]
    verbs: [list]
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
    name: {{ $account }}
    namespace: {{ .Release.Namespace }}
---
# To see whether Mezzo is being removed, to free the room that stand-ins keep, and to start an operator on a full cluster.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- $labels | nindent 4 }}
rules:
  - apiGroups: [""]
    resources: [pods]
    verbs: [list]
  - apiGroups: [""]
    resources: [pods/status, pods/resize]
    verbs: [patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- $labels | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}}
subjects:
  - kind: ServiceAccount
    name: {{ $account }}
    namespace: {{ .Release.Namespace }}
---
# The admission policy pod-rules restricts the patches to removing what Mezzo has put on a gated Pod.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $name }}-pods
  labels:
    {{- $labels | nindent 4 }}
rules:
  - apiGroups: [""]
    resources: [pods]
    verbs: [list, patch]
  - apiGroups: [""]
    resources: [pods/status]
    verbs: [patch]
  - apiGroups: [mezzo.dev]
    resources: [podsets]
    verbs: [admit]
  - apiGroups: [events.k8s.io]
    resources: [events]
    verbs: [create]
{{- $missing := include "mezzo.missingNamespaces" . | fromJsonArray }}
{{- range .Values.operator.watchNamespaces | default (list "") }}
{{- if has . $missing }}{{ continue }}{{ end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ if . }}RoleBinding{{ else }}ClusterRoleBinding{{ end }}
metadata:
  name: {{ $name }}-pods
  {{- with . }}
  namespace: {{ . }}
  {{- end }}
  labels:
    {{- $labels | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ $name }}-pods}
subjects:
  - kind: ServiceAccount
    name: {{ $account }}
    namespace: {{ $.Release.Namespace }}
{{- end }}
{{- end }}
