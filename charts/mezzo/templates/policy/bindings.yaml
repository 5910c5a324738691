{{- if .Values.admissionPolicy.enabled }}
{{- $cluster := include "mezzo.clusterName" . -}}
# Allows the operator's account to bind Pods only in namespaces with the label mezzo.dev/admit. No label opens the system's namespaces.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $cluster }}-bindings
  labels:
    {{- include "mezzo.labels" (dict "root" . "component" "operator") | nindent 4 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        operations: [CREATE]
        resources: [pods/binding]
  matchConditions:
    - name: operator-account
      expression: request.userInfo.username == 'system:serviceaccount:{{ .Release.Namespace }}:{{ include "mezzo.operator.serviceAccount" . }}'
  validations:
    - expression: >-
        namespaceObject.metadata.?labels[?'mezzo.dev/admit'].orValue('') == 'true' &&
        !request.namespace.startsWith('kube-') && request.namespace != '{{ .Release.Namespace }}'
      reason: Forbidden
      message: the operator may bind Pods only in namespaces with the label mezzo.dev/admit=true, other than its own and kube-*
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $cluster }}-bindings
  labels:
    {{- include "mezzo.labels" (dict "root" . "component" "operator") | nindent 4 }}
spec:
  policyName: {{ $cluster }}-bindings
  validationActions: [Deny]
{{- end }}
