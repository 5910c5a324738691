{{- if and .Values.serviceMonitor.enabled .Values.agent.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ include "mezzo.fullname" . }}-agent
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "mezzo.labels" (dict "root" . "component" "agent" "more" .Values.serviceMonitor.labels) | nindent 4 }}
  {{- with .Values.serviceMonitor.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  selector:
    matchLabels:
      {{- include "mezzo.selectorLabels" (dict "root" . "component" "agent") | nindent 6 }}
  namespaceSelector:
    matchNames: [{{ .Release.Namespace }}]
  podMetricsEndpoints:
    - port: https-metrics
      path: /metrics
      {{- include "mezzo.scrapeAccess" (dict "root" . "server" (printf "%s-agent" (include "mezzo.fullname" .))) | nindent 6 }}
      interval: {{ .Values.serviceMonitor.interval }}
      scrapeTimeout: {{ .Values.serviceMonitor.scrapeTimeout }}
      relabelings:
        - sourceLabels: [__meta_kubernetes_pod_node_name]
          targetLabel: node
        {{- with .Values.serviceMonitor.relabelings }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- with .Values.serviceMonitor.metricRelabelings }}
      metricRelabelings:
        {{- toYaml . | nindent 8 }}
      {{- end }}
{{- end }}
