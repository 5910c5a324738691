{{- if .Values.admissionPolicy.enabled }}
{{- $cluster := include "mezzo.clusterName" . -}}
# The fields that a framework sets when it subscribes may not be edited: the operator would overwrite the edit.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $cluster }}-frameworks
  labels:
    {{- include "mezzo.labels" (dict "root" . "component" "operator") | nindent 4 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [mezzo.dev]
        apiVersions: ["*"]
        operations: [UPDATE]
        resources: [frameworks]
  matchConditions:
    # Operators may write them: that of this release or of another one.
    - name: no-operator
      expression: >-
        !request.userInfo.username.startsWith('system:serviceaccount:') ||
        !authorizer.group('mezzo.dev').resource('frameworks').subresource('status').namespace(request.namespace).check('update').allowed()
    - name: has-subscribed
      expression: has(oldObject.spec.frameworkId) && !oldObject.?status.?completed.orValue(false)
  validations:
    {{- range list "principal" "roles" "capabilities" "frameworkName" "frameworkId" "user" "hostname" "webuiUrl" }}
    - expression: object.spec.?{{ . }} == oldObject.spec.?{{ . }}
      reason: Forbidden
      message: >-
        {{- if eq . "principal" "frameworkId" }}
        spec.{{ . }} cannot change while the framework exists: delete this Framework, which stops its tasks, then let the
        scheduler subscribe without a framework id{{ if eq . "principal" }} and with the credentials of the new principal{{ end }}
        {{- else }}
        spec.{{ . }} is what the framework says when it subscribes: change it in the FrameworkInfo of its scheduler
        {{- if eq . "roles" }}, or keep it from a role with spec.namespaces of that Role{{ end }}
        {{- if eq . "user" }} and subscribe again{{ end }}
        {{- end }}
    {{- end }}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $cluster }}-frameworks
  labels:
    {{- include "mezzo.labels" (dict "root" . "component" "operator") | nindent 4 }}
spec:
  policyName: {{ $cluster }}-frameworks
  validationActions: [Deny]
{{- end }}
