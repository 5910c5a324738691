{{- if not (get (default dict .Values.operator.priorityClasses) "revocable") }}
# For revocable tasks: when a node runs out of memory they are evicted first. They never preempt others.
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata:
  name: {{ include "mezzo.revocableClass" . }}
  labels:
    {{- include "mezzo.labels" (dict "root" . "component" "operator") | nindent 4 }}
value: -1000
preemptionPolicy: Never
description: Tasks of Mezzo that run on idle capacity.
{{- end }}
