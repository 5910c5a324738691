{{- if .Values.admissionPolicy.enabled }}
{{- $cluster := include "mezzo.clusterName" . -}}
{{- $labels := include "mezzo.labels" (dict "root" . "component" "operator") -}}
# Restricts what the operator writes to enforce Kueue's limit on run time. The policy job-deadlines checks its other writes to Jobs.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $cluster }}-run-limits
  labels:
    {{- $labels | nindent 4 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - {apiGroups: [batch], apiVersions: [v1], operations: [UPDATE], resources: [jobs/status]}
      {{- include "mezzo.queued.rules" (list . (list "UPDATE")) | fromJsonArray | toYaml | nindent 6 }}
  matchConditions:
    - name: operator-account
      expression: >-
        request.userInfo.username == 'system:serviceaccount:{{ .Release.Namespace }}:{{ include "mezzo.operator.serviceAccount" . }}' &&
        (request.resource.group != 'batch' || request.?subResource.orValue('') == 'status' || {{ include "mezzo.queued.recordsRunTime" . }})
  validations:
    - expression: >-
        namespaceObject.metadata.?labels[?'mezzo.dev/admit'].orValue('') == 'true' &&
        'kueue.x-k8s.io/max-exec-time-seconds' in oldObject.metadata.?labels.orValue({})
      reason: Forbidden
      message: the operator may stop only objects with the label kueue.x-k8s.io/max-exec-time-seconds, in namespaces with the label mezzo.dev/admit=true
    - expression: >-
        {{- include "mezzo.guests.keepsMetadata" (list "['annotations', 'generation', 'managedFields']" "[]" "['mezzo.dev/run-time']") | nindent 8 }} &&
        (object.spec == oldObject.spec || request.resource.group != 'batch' && {{ include "mezzo.queued.isSuspended" "object" }} &&
        {{ include "mezzo.equalExcept" (list "object.spec" "oldObject.spec" "['suspend', 'runPolicy']") }} &&
        {{ include "mezzo.equalExcept" (list "dyn(object.spec).?runPolicy.orValue({})" "dyn(oldObject.spec).?runPolicy.orValue({})" "['suspend']") }}) &&
        (request.?subResource.orValue('') != 'status' ||
        {{ include "mezzo.equalExcept" (list "object.status" "oldObject.status" "['conditions']") }} &&
        object.status.?conditions.orValue([]).filter(c, c.type != 'FailureTarget') == oldObject.status.?conditions.orValue([]))
      reason: Forbidden
      message: for a limit on run time, the operator may only record that time, fail a Job, and suspend other kinds
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $cluster }}-run-limits
  labels:
    {{- $labels | nindent 4 }}
spec:
  policyName: {{ $cluster }}-run-limits
  validationActions: [Deny]
{{- end }}
