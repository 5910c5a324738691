{{- if and .Values.rbac.create (include "mezzo.former.isEarly" .) }}
{{- $name := include "mezzo.fullname" . -}}
{{- with lookup "rbac.authorization.k8s.io/v1" "Role" .Release.Namespace (printf "%s-operator" $name) }}
{{- $owner := dict "apiVersion" .apiVersion "kind" .kind "name" .metadata.name "uid" .metadata.uid -}}
{{- $metadata := dict
  "name" (printf "%s-rollback" $name)
  "namespace" $.Release.Namespace
  "labels" (include "mezzo.labels" (dict "root" $ "component" "operator") | fromYaml)
  "annotations" (dict "helm.sh/hook" "pre-upgrade" "helm.sh/hook-delete-policy" "before-hook-creation")
  "ownerReferences" (list $owner) }}
# A rollback to 0.4.0 or earlier takes these rules from the operator's Role just before the leader needs them. This copy is a hook,
# so it belongs to no revision and stays. Kubernetes deletes it together with that Role, whichever release is uninstalled.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- toYaml $metadata | nindent 2 }}
rules:
  {{- include "mezzo.rolloutRules" $ | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- toYaml $metadata | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $metadata.name }}
subjects:
  - kind: ServiceAccount
    name: {{ include "mezzo.operator.serviceAccount" $ }}
    namespace: {{ $.Release.Namespace }}
{{- end }}
{{- end }}
