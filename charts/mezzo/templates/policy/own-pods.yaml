# kube-scheduler tries the chart's Pods first, but preempts nothing for them: the operator does, because it knows what a team can spare.
# It is no system-* class, which some managed clusters allow only with a ResourceQuota.
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata:
  name: {{ include "mezzo.ownClass" . }}
  labels:
    {{- include "mezzo.labels" (dict "root" . "component" "operator") | nindent 4 }}
value: 1000000000
preemptionPolicy: Never
description: Only for the Pods of Mezzo itself.
---
# A new watchdog or console must not take the room that an old operator leaves for its successor.
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata:
  name: {{ include "mezzo.lowerOwnClass" . }}
  labels:
    {{- include "mezzo.labels" (dict "root" . "component" "operator") | nindent 4 }}
value: 999999999
preemptionPolicy: Never
description: Only for the Pods of Mezzo itself.
