{{- $name := include "mezzo.ownClass" . -}}
{{- $labels := include "mezzo.labels" (dict "root" . "component" "operator") -}}
# kube-scheduler tries the chart's Pods first, but preempts nothing for them: the operator does, because it knows what a team can spare.
# It is no system-* class, which some managed clusters allow only with a ResourceQuota.
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata:
  name: {{ $name }}
  labels:
    {{- $labels | nindent 4 }}
value: 1000000000
preemptionPolicy: Never
description: Only for the Pods of Mezzo itself.
{{- if .Values.admissionPolicy.enabled }}
---
# With this class, a tenant's Pod could take room that is held for others.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $name }}
  labels:
    {{- $labels | nindent 4 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        operations: [CREATE]
        resources: [pods]
  matchConditions:
    - name: has-class
      expression: >-
        object.spec.?priorityClassName.orValue('') == '{{ $name }}' && {{ include "mezzo.isInstalled" . }}
  validations:
    - expression: request.namespace == '{{ .Release.Namespace }}'
      reason: Forbidden
      message: the PriorityClass {{ $name }} is only for the Pods of Mezzo itself; name another class
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $name }}
  labels:
    {{- $labels | nindent 4 }}
spec:
  policyName: {{ $name }}
  validationActions: [Deny]
{{- end }}
