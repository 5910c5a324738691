{{- if eq (include "mezzo.guests.gate" .) "policy" }}
{{- $apiVersion := include "mezzo.mutatingPolicyVersion" . | default "admissionregistration.k8s.io/v1" }}
{{- $labels := include "mezzo.labels" (dict "root" . "component" "gate") }}
{{- $match := include "mezzo.guests.match" . | fromYaml }}
{{- $name := printf "%s-gate" (include "mezzo.clusterName" .) }}
apiVersion: {{ $apiVersion }}
kind: MutatingAdmissionPolicy
metadata:
  name: {{ $name }}
  labels:
    {{- $labels | nindent 4 }}
spec:
  failurePolicy: {{ $match.failurePolicy }}
  reinvocationPolicy: IfNeeded
  matchConstraints:
    resourceRules: {{ toJson $match.rules }}
    {{- toYaml $match.selectors | nindent 4 }}
  matchConditions:
    {{- toYaml $match.conditions | nindent 4 }}
  mutations:
    - patchType: JSONPatch
      jsonPatch:
        expression: >-
          has(object.spec.schedulingGates) ?
          [JSONPatch{op: 'add', path: '/spec/schedulingGates/-', value: {'name': 'mezzo.dev/admission'}}] :
          [JSONPatch{op: 'add', path: '/spec/schedulingGates', value: [{'name': 'mezzo.dev/admission'}]}]
---
apiVersion: {{ $apiVersion }}
kind: MutatingAdmissionPolicyBinding
metadata:
  name: {{ $name }}
  labels:
    {{- $labels | nindent 4 }}
spec:
  policyName: {{ $name }}
{{- end }}
