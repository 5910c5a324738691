{{- if .Values.admissionPolicy.enabled }}
{{- $cluster := include "mezzo.clusterName" . -}}
{{- $labels := include "mezzo.labels" (dict "root" . "component" "operator") -}}
# The operator may patch a Job of Kubernetes only to add the wait of its Pods to its deadline, and to take that back.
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
    - name: not-checked-by-run-limits
      expression: "!{{ include "mezzo.queued.recordsRunTime" . }}"
    - name: operator-account
      expression: request.userInfo.username == 'system:serviceaccount:{{ .Release.Namespace }}:{{ include "mezzo.operator.serviceAccount" . }}'
  variables:
    - name: before
      expression: oldObject.spec.?activeDeadlineSeconds.orValue(0)
    - name: own
      expression: oldObject.metadata.?annotations[?'mezzo.dev/own-deadline-seconds'].orValue(string(variables.before))
  validations:
    # A Job that has waited is followed to its end, also if its namespace loses the label.
    - expression: >-
        namespaceObject.metadata.?labels[?'mezzo.dev/admit'].orValue('') == 'true' ||
        'mezzo.dev/deadline-extended-until' in oldObject.metadata.?annotations.orValue({})
      reason: Forbidden
      message: the operator may change Jobs only in namespaces with the label mezzo.dev/admit=true
    - expression: >-
        has(oldObject.spec.activeDeadlineSeconds) == has(object.spec.activeDeadlineSeconds) &&
        (object.spec.?activeDeadlineSeconds.orValue(0) >= variables.before || object.spec.activeDeadlineSeconds >= int(variables.own)) &&
        object.metadata.?annotations[?'mezzo.dev/own-deadline-seconds'].orValue(variables.own) in [variables.own, string(variables.before)] &&
        {{ include "mezzo.equalExcept" (list "object.spec" "oldObject.spec" "['activeDeadlineSeconds']") }} &&
        {{ include "mezzo.equalExcept" (list "object.metadata" "oldObject.metadata" "['annotations', 'generation', 'managedFields']") }} &&
        {{ include "mezzo.equalExcept" (list "object.metadata.?annotations.orValue({})" "oldObject.metadata.?annotations.orValue({})" "['mezzo.dev/deadline-extended-until', 'mezzo.dev/deadline-credit', 'mezzo.dev/own-deadline-seconds']") }}
      reason: Forbidden
      message: of a Job, the operator may only raise activeDeadlineSeconds, and take that back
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
