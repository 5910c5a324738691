{{/* CEL: the request is for a namespace in which Mezzo may start Pods. */}}
{{- define "mezzo.isInScope" -}}
!request.namespace.startsWith('kube-') && request.namespace != '{{ .Release.Namespace }}'
{{- with .Values.operator.watchNamespaces }} && request.namespace in {{ toJson . }}{{ end }}
{{- end -}}
