{{- /* Where the API server lacks this kind of policy, a fraction must be written as a string. */}}
{{- $apiVersion := include "mezzo.mutatingPolicyVersion" . }}
{{- if and .Values.crds.enabled $apiVersion }}
{{- $name := printf "%s-fractions" (include "mezzo.clusterName" .) }}
{{- $labels := include "mezzo.labels" (dict "root" . "component" "crds") }}
apiVersion: {{ $apiVersion }}
kind: MutatingAdmissionPolicy
metadata:
  name: {{ $name }}
  labels:
    {{- $labels | nindent 4 }}
spec:
  {{- .Files.Get "files/fractions.yaml" | nindent 2 }}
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
