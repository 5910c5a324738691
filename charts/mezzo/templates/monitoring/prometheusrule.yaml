{{- if .Values.prometheusRule.enabled }}
{{- $settings := .Values.prometheusRule -}}
{{- $groups := list -}}
{{- $known := dict -}}
{{- range (include "mezzo.monitoringFile" (dict "root" . "path" "files/rules.yaml") | fromYaml).groups }}
  {{- $rules := list -}}
  {{- range .rules }}
    {{- if .alert }}
      {{- $_ := set $known .alert true -}}
      {{- $change := default dict (get $settings.alerts .alert) -}}
      {{- if not (and (hasKey $change "enabled") (not $change.enabled)) }}
        {{- $link := dict -}}
        {{- if $settings.runbookUrlBase }}{{ $link = dict "runbook_url" (printf "%s%s.md" $settings.runbookUrlBase .alert) }}{{ end -}}
        {{- if $settings.manualUrl }}{{ $link = dict "runbook_url" (printf "%s%s" (trimSuffix "/" $settings.manualUrl) (trimPrefix "docs" .annotations.runbook)) }}{{ end -}}
        {{- $annotations := merge (deepCopy (default dict $change.annotations)) $link .annotations -}}
        {{- $labels := merge (deepCopy (default dict $change.labels)) (default dict .labels) -}}
        {{- $rule := merge (deepCopy (omit $change "enabled" "annotations" "labels")) (omit . "annotations" "labels") -}}
        {{- $rules = append $rules (merge $rule (dict "annotations" $annotations "labels" $labels)) -}}
      {{- end }}
    {{- else }}
      {{- $rules = append $rules . -}}
    {{- end }}
  {{- end }}
  {{- if $rules }}{{ $groups = append $groups (set (deepCopy .) "rules" $rules) }}{{ end -}}
{{- end }}
{{- range $name, $_ := $settings.alerts }}
  {{- if not (hasKey $known $name) }}
    {{- fail (printf "prometheusRule.alerts.%s: no such alert; known: %s" $name (keys $known | sortAlpha | join ", ")) }}
  {{- end }}
{{- end }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "mezzo.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "mezzo.labels" (dict "root" . "component" "operator" "more" .Values.prometheusRule.labels) | nindent 4 }}
  {{- with .Values.prometheusRule.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- toYaml (dict "groups" $groups) | nindent 2 }}
{{- end }}
