{{- $name := include "mezzo.fullname" . -}}
{{- $labels := include "mezzo.labels" (dict "root" . "component" "credentials") -}}
{{- $secrets := list -}}
{{- range list "authority" "agent-tls" "journal-tls" "metrics-token" }}
{{- $secrets = append $secrets (printf "%s-%s" $name .) }}
{{- end }}
# The operator writes the data of this ConfigMap and of the Secrets below, and an upgrade leaves that data alone.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-ca
  namespace: {{ .Release.Namespace }}
  labels:
    {{- $labels | nindent 4 }}
{{- range $secrets }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ . }}
  namespace: {{ $.Release.Namespace }}
  labels:
    {{- $labels | nindent 4 }}
type: Opaque
{{- end }}
{{- if .Values.rbac.create }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}-credentials
  namespace: {{ .Release.Namespace }}
  labels:
    {{- $labels | nindent 4 }}
rules:
  # With names, `create` permits only a server-side apply of those objects.
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: {{ include "mezzo.webhook.generatedSecret" . | append $secrets | compact | toJson }}
    verbs: [get, create, patch]
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [{{ $name }}-ca]
    verbs: [get, create, patch]
  # A restored object gets the owner that the Service has.
  - apiGroups: [""]
    resources: [services]
    resourceNames: [{{ $name }}]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}-credentials
  namespace: {{ .Release.Namespace }}
  labels:
    {{- $labels | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $name }}-credentials
subjects:
  - kind: ServiceAccount
    name: {{ include "mezzo.operator.serviceAccount" . }}
    namespace: {{ .Release.Namespace }}
---
# The CA's certificate is no secret, and frameworks in every namespace need it.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}-ca-reader
  namespace: {{ .Release.Namespace }}
  labels:
    {{- $labels | nindent 4 }}
rules:
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [{{ $name }}-ca]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}-ca-reader
  namespace: {{ .Release.Namespace }}
  labels:
    {{- $labels | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $name }}-ca-reader
subjects:
  - apiGroup: rbac.authorization.k8s.io
    kind: Group
    name: system:authenticated
{{- end }}
