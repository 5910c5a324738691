{{- if and .Values.rbac.create .Values.rbac.aggregate }}
{{- $cluster := include "mezzo.clusterName" . -}}
{{- $labels := include "mezzo.labels" (dict "root" . "component" "users") -}}
# Application teams can read all kinds and edit their own jobs. Roles, quotas, pools, reservations, agents and maintenance windows are edited
# by the platform team, whose role you bind yourself.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $cluster }}-viewer
  labels:
    {{- $labels | nindent 4 }}
    rbac.authorization.k8s.io/aggregate-to-view: "true"
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
rules:
  - apiGroups: [mezzo.dev]
    resources: [servicejobs, cronjobs, adhocjobs, frameworks, podsets]
    verbs: [get, list, watch]
  - apiGroups: [mezzo.dev]
    resources: [servicejobs/status, cronjobs/status, adhocjobs/status, frameworks/status, podsets/status, servicejobs/scale]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $cluster }}-editor
  labels:
    {{- $labels | nindent 4 }}
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
rules:
  - apiGroups: [mezzo.dev]
    resources: [servicejobs, cronjobs, adhocjobs, frameworks]
    verbs: [create, update, patch, delete, deletecollection]
  - apiGroups: [mezzo.dev]
    resources: [servicejobs/scale]
    verbs: [update, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $cluster }}-platform-viewer
  labels:
    {{- $labels | nindent 4 }}
rules:
  - apiGroups: [mezzo.dev]
    resources: ["*"]
    verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $cluster }}-platform-editor
  labels:
    {{- $labels | nindent 4 }}
rules:
  - apiGroups: [mezzo.dev]
    resources: [roles, quotas, pools, reservations, agents, maintenancewindows]
    verbs: [get, list, watch, create, update, patch, delete, deletecollection]
  # Allows removing Mezzo's gate from the Pods that the user may patch.
  - apiGroups: [mezzo.dev]
    resources: [podsets]
    verbs: [admit]
---
# For `mezzo task history` and `mezzo what-if`, which call the operator. Bind it yourself: a port forward reaches every port of every
# Pod in this namespace.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ include "mezzo.fullname" . }}-caller
  namespace: {{ .Release.Namespace }}
  labels:
    {{- $labels | nindent 4 }}
rules:
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: [mezzo-operator]
    verbs: [get]
  - apiGroups: ['']
    resources: [pods]
    verbs: [get]
  - apiGroups: ['']
    resources: [pods/portforward]
    verbs: [create]
{{- end }}
