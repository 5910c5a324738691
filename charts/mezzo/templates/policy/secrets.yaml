{{- if .Values.admissionPolicy.enabled }}
{{- $cluster := include "mezzo.clusterName" . -}}
# The operator restores the chart's deleted Secrets. Kubernetes would fill one of another type with the token of any account.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $cluster }}-secrets
  labels:
    {{- include "mezzo.labels" (dict "root" . "component" "operator") | nindent 4 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        operations: [CREATE]
        resources: [secrets]
    namespaceSelector:
      matchLabels:
        kubernetes.io/metadata.name: {{ .Release.Namespace | quote }}
  matchConditions:
    - name: operator-account
      expression: request.userInfo.username == 'system:serviceaccount:{{ .Release.Namespace }}:{{ include "mezzo.operator.serviceAccount" . }}'
  validations:
    - expression: object.type in ['Opaque', 'kubernetes.io/tls']
      reason: Forbidden
      message: the operator may create only Secrets of the types Opaque and kubernetes.io/tls
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $cluster }}-secrets
  labels:
    {{- include "mezzo.labels" (dict "root" . "component" "operator") | nindent 4 }}
spec:
  policyName: {{ $cluster }}-secrets
  validationActions: [Deny]
{{- end }}
