{{/* Not empty if the CPU requests of revocable guests are moved. Without an actuator, no node would take such a Pod. */}}
{{- define "mezzo.borrow.isEnabled" -}}
{{- if and .Values.agent.enabled .Values.agent.actuator.enabled }}true{{ end -}}
{{- end -}}

{{/*
Which Pods get their CPU requests moved: those that get the gate, and name the tier revocable, unless they are system Pods. A Pod matches even if it has nothing
to move, because the API server repeats only the mutations that matched, and a later webhook may add a sidecar.
*/}}
{{- define "mezzo.borrow.match" -}}
{{- $match := include "mezzo.guests.match" . | fromYaml -}}
{{- $tier := "string(object.metadata.?labels[?'mezzo.dev/tier'].or(object.metadata.?annotations[?'mezzo.dev/tier']).orValue('')).trim()" -}}
{{- $borrows := printf "%s == 'revocable' && !%s && object.spec.?nodeName.orValue('') == '' && %s" $tier (include "mezzo.isTask" "object") (include "mezzo.isInstalled" .) -}}
{{- $isSystem := printf "%s || object.spec.?priorityClassName.orValue('').startsWith('system-')" (include "mezzo.limits.isOfDaemonSet" "object") -}}
{{- $exemptions := append (include "mezzo.guests.exemptions" . | fromYamlArray) (dict "name" "no-system-pod" "expression" (printf "!(%s)" $isSystem)) -}}
{{- toYaml (set $match "conditions" (append $exemptions (dict "name" "borrows" "expression" $borrows))) -}}
{{- end -}}

{{/* CEL: the CPU request of the container or Pod spec that the argument names. Kubernetes takes the limit for a missing request. */}}
{{- define "mezzo.borrow.millis" -}}
int(quantity(string({{ . }}.?resources.?requests.?cpu.or({{ . }}.?resources.?limits.?cpu).orValue('0'))).asApproximateFloat() * 1000.0 + 0.5)
{{- end -}}

{{/* CEL: the patches that move the requests, as `withMovedCpu` in the operator does. CEL cannot flatten, so each field has its own list. */}}
{{- define "mezzo.borrow.patches" -}}
{{- $millis := include "mezzo.borrow.millis" "c" -}}
{{- $lent := printf "string(c.resources.?limits[?'mezzo.dev/revocable-cpu'].orValue(string(%s)))" $millis -}}
{{- $steps := list
  (list "!has(c.resources.requests)" "requests" "{}")
  (list "!has(c.resources.limits)" "limits" "{}")
  (list "true" "requests/cpu" "'0'")
  (list "true" "requests/mezzo.dev~1revocable-cpu" $lent)
  (list "true" "limits/mezzo.dev~1revocable-cpu" $lent) -}}
{{ include "mezzo.borrow.millis" "dyn(object.spec)" }} > 0 ? [] :
{{- range $list := list "containers" "initContainers" }}
{{- range $steps }}
object.spec.?{{ $list }}.orValue([]).transformList(i, c, {{ $millis }} > 0 && {{ index . 0 }},
JSONPatch{op: 'add', path: '/spec/{{ $list }}/' + string(i) + '/resources/{{ index . 1 }}', value: {{ index . 2 }}}) +
{{- end }}
{{- end }} []
{{- end -}}
