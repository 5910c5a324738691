{{- if .Values.admissionPolicy.enabled }}
{{- $cluster := include "mezzo.clusterName" . -}}
# Allows the operator's account to evict only tasks and admitted Pods. An eviction request has only the name of its Pod, so the
# parameters are all other Pods in the namespace: none of them may have that name. A namespace with the label mezzo.dev/admit is open
# as a whole; otherwise the API server would evaluate the policy once per gated Pod for each eviction. It does that whoever evicts, so
# the selector also leaves out the namespaces that the next policy closes as a whole.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $cluster }}-evictions
  labels:
    {{- include "mezzo.labels" (dict "root" . "component" "operator") | nindent 4 }}
spec:
  failurePolicy: Fail
  paramKind: {apiVersion: v1, kind: Pod}
  matchConstraints:
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        operations: [CREATE]
        resources: [pods/eviction]
    namespaceSelector:
      matchExpressions:
        - {key: mezzo.dev/admit, operator: NotIn, values: ["true"]}
        - {key: kubernetes.io/metadata.name, operator: NotIn, values: [kube-system, {{ .Release.Namespace | quote }}]}
        {{- with .Values.operator.watchNamespaces }}
        - {key: kubernetes.io/metadata.name, operator: In, values: {{ toJson . }}}
        {{- end }}
  matchConditions:
    - name: operator-account
      expression: request.userInfo.username == 'system:serviceaccount:{{ .Release.Namespace }}:{{ include "mezzo.operator.serviceAccount" . }}'
  validations:
    - expression: params == null || params.metadata.name != request.name
      reason: Forbidden
      message: the operator may evict only task Pods, Pods that it has admitted, and Pods in namespaces with the label mezzo.dev/admit=true
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $cluster }}-evictions
  labels:
    {{- include "mezzo.labels" (dict "root" . "component" "operator") | nindent 4 }}
spec:
  policyName: {{ $cluster }}-evictions
  paramRef:
    selector:
      matchExpressions:
        - {key: mezzo.dev/framework, operator: DoesNotExist}
        - {key: mezzo.dev/admitted, operator: DoesNotExist}
    parameterNotFoundAction: Allow
  validationActions: [Deny]
---
# No label opens the system's namespaces.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $cluster }}-system-evictions
  labels:
    {{- include "mezzo.labels" (dict "root" . "component" "operator") | nindent 4 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        operations: [CREATE]
        resources: [pods/eviction]
  matchConditions:
    - name: operator-account
      expression: request.userInfo.username == 'system:serviceaccount:{{ .Release.Namespace }}:{{ include "mezzo.operator.serviceAccount" . }}'
  validations:
    - expression: "!request.namespace.startsWith('kube-') && request.namespace != '{{ .Release.Namespace }}'"
      reason: Forbidden
      message: the operator may not evict Pods in its own namespace or in kube-* namespaces
    {{- with .Values.operator.watchNamespaces }}
    - expression: request.namespace in {{ toJson . }}
      reason: Forbidden
      message: the operator may not evict Pods outside the chart value operator.watchNamespaces
    {{- end }}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $cluster }}-system-evictions
  labels:
    {{- include "mezzo.labels" (dict "root" . "component" "operator") | nindent 4 }}
spec:
  policyName: {{ $cluster }}-system-evictions
  validationActions: [Deny]
{{- end }}
