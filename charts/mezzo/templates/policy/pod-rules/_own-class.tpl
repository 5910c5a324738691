{{- define "mezzo.podRule.ownClass" -}}
{{- $name := include "mezzo.ownClass" . -}}
{{- $lower := include "mezzo.lowerOwnClass" . -}}
# With the PriorityClass of Mezzo's own Pods, a tenant's Pod could take room that is held for others.
lapses: true
conditions:
  - request.operation == 'CREATE'
  - >-
    object.spec.?priorityClassName.orValue('') in ['{{ $name }}', '{{ $lower }}']
validations:
  - expression: request.namespace == '{{ .Release.Namespace }}'
    reason: Forbidden
    message: the PriorityClasses {{ $name }} and {{ $lower }} are only for the Pods of Mezzo itself; name another class
{{- end -}}
