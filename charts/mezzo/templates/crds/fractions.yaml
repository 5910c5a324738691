{{- /* API servers serve this kind of policy from 1.36, and from 1.34 if its beta is turned on. Elsewhere a fraction must be written as a string. */}}
{{- $apiVersion := "" }}
{{- range list "admissionregistration.k8s.io/v1beta1" "admissionregistration.k8s.io/v1" }}
{{- if $.Capabilities.APIVersions.Has (printf "%s/MutatingAdmissionPolicy" .) }}
{{- $apiVersion = . }}
{{- end }}
{{- end }}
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
