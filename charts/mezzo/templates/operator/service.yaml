{{- $service := .Values.service -}}
{{- $ports := list $service.httpPort $service.metricsPort $service.httpsPort $service.httpsMetricsPort | toStrings -}}
{{- if ne (len (uniq $ports)) 4 -}}
{{- fail (printf "service.httpPort, metricsPort, httpsPort and httpsMetricsPort must differ, but are %s. Choose other ports for the last two" (join ", " $ports)) -}}
{{- end -}}
apiVersion: v1
kind: Service
metadata:
  name: {{ include "mezzo.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "mezzo.labels" (dict "root" . "component" "operator" "more" .Values.service.labels) | nindent 4 }}
  {{- with .Values.service.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  {{- with .Values.service.clusterIP }}
  clusterIP: {{ . }}
  {{- end }}
  selector:
    {{- include "mezzo.selectorLabels" (dict "root" . "component" "operator") | nindent 4 }}
  ports:
    {{- if include "mezzo.hasHttpPort" . }}
    - name: http
      port: {{ .Values.service.httpPort }}
      targetPort: http
      appProtocol: {{ include "mezzo.scheme" . }}
    {{- end }}
    - name: metrics
      port: {{ .Values.service.metricsPort }}
      targetPort: metrics
      appProtocol: http
    - name: https
      port: {{ .Values.service.httpsPort }}
      targetPort: https
      appProtocol: https
    - name: https-metrics
      port: {{ .Values.service.httpsMetricsPort }}
      targetPort: https-metrics
      appProtocol: https
