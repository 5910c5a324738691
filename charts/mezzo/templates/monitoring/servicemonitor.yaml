{{- if .Values.serviceMonitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ include "mezzo.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "mezzo.labels" (dict "root" . "component" "operator" "more" .Values.serviceMonitor.labels) | nindent 4 }}
  {{- with .Values.serviceMonitor.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  selector:
    matchLabels:
      {{- include "mezzo.selectorLabels" (dict "root" . "component" "operator") | nindent 6 }}
  namespaceSelector:
    matchNames: [{{ .Release.Namespace }}]
  endpoints:
    - port: https-metrics
      path: /metrics
      {{- include "mezzo.scrapeAccess" (dict "root" . "server" (include "mezzo.fullname" .)) | nindent 6 }}
      # mezzo_job_* carry the job's own name and namespace in `job` and `namespace`.
      honorLabels: true
      interval: {{ .Values.serviceMonitor.interval }}
      scrapeTimeout: {{ .Values.serviceMonitor.scrapeTimeout }}
      {{- with .Values.serviceMonitor.relabelings }}
      relabelings:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.serviceMonitor.metricRelabelings }}
      metricRelabelings:
        {{- toYaml . | nindent 8 }}
      {{- end }}
{{- end }}
