{{- /* The operator writes the data. The object belongs to the release, so that an uninstall or a rollback to an older chart removes it. */ -}}
apiVersion: v1
kind: ConfigMap
metadata:
  name: mezzo-past-use
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "mezzo.labels" (dict "root" . "component" "operator") | nindent 4 }}
