{{- if .Values.admissionPolicy.enabled }}
{{- $cluster := include "mezzo.clusterName" . -}}
# The receivers of a Role get text from the statuses of workloads in any namespace, so whoever names one must be allowed to read those.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $cluster }}-role-notices
  labels:
    {{- include "mezzo.labels" (dict "root" . "component" "operator") | nindent 4 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [mezzo.dev]
        apiVersions: ["*"]
        operations: [CREATE, UPDATE]
        resources: [roles]
  matchConditions:
    - name: adds-or-changes-a-receiver
      expression: >-
        object.?spec.?notify.orValue([]).exists(r, oldObject == null || !(r in oldObject.?spec.?notify.orValue([])))
  validations:
    {{- range list "servicejobs" "adhocjobs" "podsets" }}
    - expression: authorizer.group('mezzo.dev').resource('{{ . }}').check('list').allowed()
      reason: Forbidden
      messageExpression: >-
        'spec.notify of a Role takes the permission to list {{ . }} in all namespaces: ' +
        request.userInfo.username + ' does not have it'
    {{- end }}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $cluster }}-role-notices
  labels:
    {{- include "mezzo.labels" (dict "root" . "component" "operator") | nindent 4 }}
spec:
  policyName: {{ $cluster }}-role-notices
  validationActions: [Deny]
{{- end }}
