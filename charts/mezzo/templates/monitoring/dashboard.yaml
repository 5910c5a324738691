{{- if .Values.dashboard.enabled }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "mezzo.fullname" . }}-dashboard
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "mezzo.labels" (dict "root" . "component" "dashboard" "more" .Values.dashboard.labels) | nindent 4 }}
  {{- with .Values.dashboard.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
data:
  {{- range $path, $_ := .Files.Glob "files/dashboards/*.json" }}
  {{ base $path }}: |-
    {{- include "mezzo.monitoringFile" (dict "root" $ "path" $path) | nindent 4 }}
  {{- end }}
{{- end }}
