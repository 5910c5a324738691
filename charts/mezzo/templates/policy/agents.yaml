{{- if and .Values.admissionPolicy.enabled .Values.agent.enabled }}
{{- $cluster := include "mezzo.clusterName" . -}}
# An agent may write only the status of its own node, which its token names, as it is bound to its Pod.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $cluster }}-agents
  labels:
    {{- include "mezzo.labels" (dict "root" . "component" "agent") | nindent 4 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [mezzo.dev]
        apiVersions: ["*"]
        operations: [CREATE, UPDATE, DELETE]
        resources: [agents, agents/status]
  matchConditions:
    - name: agent-account
      expression: request.userInfo.username == 'system:serviceaccount:{{ .Release.Namespace }}:{{ include "mezzo.agent.serviceAccount" . }}'
  variables:
    - name: node
      expression: request.userInfo.extra[?'authentication.kubernetes.io/node-name'][0].orValue('')
  validations:
    - expression: variables.node != ''
      reason: Forbidden
      message: the node agent's token names no node; node agents must use the token the kubelet gives their Pod
    - expression: variables.node == '' || request.name == variables.node
      reason: Forbidden
      messageExpression: "'the node agent on node ' + variables.node + ' may not write Agent ' + request.name"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $cluster }}-agents
  labels:
    {{- include "mezzo.labels" (dict "root" . "component" "agent") | nindent 4 }}
spec:
  policyName: {{ $cluster }}-agents
  validationActions: [Deny]
{{- end }}
