{{- /*
The chart's CRDs keep unknown fields, so that a rollback to this revision prunes none that a later release has stored. This policy
refuses new ones in their place, so it does not depend on admissionPolicy.enabled.
*/}}
{{- if .Values.crds.enabled }}
{{- $name := printf "%s-known-fields" (include "mezzo.clusterName" .) }}
{{- $labels := include "mezzo.labels" (dict "root" . "component" "crds") }}
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $name }}
  labels:
    {{- $labels | nindent 4 }}
spec:
  {{- .Files.Get "files/generated/known-fields.yaml" | nindent 2 }}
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
