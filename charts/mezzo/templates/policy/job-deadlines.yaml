{{- if .Values.admissionPolicy.enabled }}
{{- $cluster := include "mezzo.clusterName" . -}}
{{- $labels := include "mezzo.labels" (dict "root" . "component" "operator") -}}
# The operator may patch a Job of Kubernetes only to add the wait of its Pods to its deadline.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $cluster }}-job-deadlines
  labels:
    {{- $labels | nindent 4 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [batch]
        apiVersions: [v1]
        operations: [UPDATE]
        resources: [jobs]
  matchConditions:
    - name: operator-account
      expression: request.userInfo.username == 'system:serviceaccount:{{ .Release.Namespace }}:{{ include "mezzo.operator.serviceAccount" . }}'
  validations:
    - expression: namespaceObject.metadata.?labels[?'mezzo.dev/admit'].orValue('') == 'true'
      reason: Forbidden
      message: the operator may change Jobs only in namespaces with the label mezzo.dev/admit=true
    - expression: >-
        has(oldObject.spec.activeDeadlineSeconds) && object.spec.?activeDeadlineSeconds.orValue(0) >= oldObject.spec.activeDeadlineSeconds &&
        {{ include "mezzo.equalExcept" (list "object.spec" "oldObject.spec" "['activeDeadlineSeconds']") }} &&
        {{ include "mezzo.equalExcept" (list "object.metadata" "oldObject.metadata" "['annotations', 'generation', 'managedFields']") }} &&
        {{ include "mezzo.equalExcept" (list "object.metadata.?annotations.orValue({})" "oldObject.metadata.?annotations.orValue({})" "['mezzo.dev/deadline-extended-until']") }}
      reason: Forbidden
      message: of a Job, the operator may only raise activeDeadlineSeconds
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $cluster }}-job-deadlines
  labels:
    {{- $labels | nindent 4 }}
spec:
  policyName: {{ $cluster }}-job-deadlines
  validationActions: [Deny]
{{- end }}
