{{- define "mezzo.podRule.ownClass" -}}
{{- $name := include "mezzo.ownClass" . -}}
# With the PriorityClass of Mezzo's own Pods, a tenant's Pod could take room that is held for others.
lapses: true
conditions:
  - request.operation == 'CREATE'
  - >-
    object.spec.?priorityClassName.orValue('') == '{{ $name }}'
validations:
  - expression: request.namespace == '{{ .Release.Namespace }}'
    reason: Forbidden
    message: the PriorityClass {{ $name }} is only for the Pods of Mezzo itself; name another class
{{- end -}}
