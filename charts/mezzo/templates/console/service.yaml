{{- if .Values.console.enabled }}
{{- $service := .Values.console.service }}
apiVersion: v1
kind: Service
metadata:
  name: {{ include "mezzo.fullname" . }}-console
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "mezzo.labels" (dict "root" . "component" "console") | nindent 4 }}
  {{- with $service.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ $service.type }}
  selector:
    {{- include "mezzo.selectorLabels" (dict "root" . "component" "console") | nindent 4 }}
  ports:
    - name: http
      port: {{ $service.port }}
      targetPort: http
      appProtocol: {{ empty .Values.console.tlsSecretName | ternary "http" "https" }}
{{- end }}
