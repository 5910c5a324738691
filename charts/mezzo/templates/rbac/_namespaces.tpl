{{/*
The namespaces that the values name and the cluster lacks, as a JSON list. The API server would refuse their Roles and RoleBindings,
and so fail the whole release; the chart leaves these out, and its notes say so. `helm template` sees no cluster, and misses none.
Namespaces may also come with the release: from --create-namespace, from extraObjects, or from a chart that includes this one.
*/}}
{{- define "mezzo.missingNamespaces" -}}
{{- $named := .Values.operator.watchNamespaces | default list -}}
{{- range list .Values.rbac.taskPrivileges .Values.rbac.followConfig .Values.rbac.noticeSecrets -}}
{{- $named = concat $named (keys (default dict .)) -}}
{{- end -}}
{{- $named = without (uniq $named) .Release.Namespace -}}
{{- range .Values.extraObjects -}}
{{- $object := tpl (toYaml .) $ | fromYaml -}}
{{- if eq (get $object "kind") "Namespace" }}{{ $named = without $named $object.metadata.name }}{{ end -}}
{{- end -}}
{{- $missing := list -}}
{{- if and .Values.rbac.create .Chart.IsRoot $named (lookup "v1" "Namespace" "" "kube-system") -}}
{{- range sortAlpha $named -}}
{{- $namespace := lookup "v1" "Namespace" "" . -}}
{{- if or (not $namespace) $namespace.metadata.deletionTimestamp }}{{ $missing = append $missing . }}{{ end -}}
{{- end -}}
{{- end -}}
{{- toJson $missing -}}
{{- end -}}
