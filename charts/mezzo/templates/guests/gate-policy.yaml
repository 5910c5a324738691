{{- if eq (include "mezzo.guests.gate" .) "policy" }}
{{- $apiVersion := include "mezzo.mutatingPolicyVersion" . | default "admissionregistration.k8s.io/v1" }}
{{- $labels := include "mezzo.labels" (dict "root" . "component" "gate") }}
{{- range $suffix, $mutation := include "mezzo.guests.mutations" . | fromYaml }}
{{- $name := printf "%s-%s" (include "mezzo.clusterName" $) $suffix }}
---
apiVersion: {{ $apiVersion }}
kind: MutatingAdmissionPolicy
metadata:
  name: {{ $name }}
  labels:
    {{- $labels | nindent 4 }}
spec:
  failurePolicy: {{ $mutation.failurePolicy }}
  reinvocationPolicy: IfNeeded
  matchConstraints:
    resourceRules: {{ include "mezzo.guests.newPods" $ }}
    {{- toYaml $mutation.selectors | nindent 4 }}
  matchConditions:
    {{- toYaml $mutation.conditions | nindent 4 }}
  mutations:
    - patchType: JSONPatch
      jsonPatch:
        expression: {{ $mutation.patch | quote }}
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
{{- end }}
