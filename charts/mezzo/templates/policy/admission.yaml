{{- if .Values.admissionPolicy.enabled }}
{{- $cluster := include "mezzo.clusterName" . -}}
{{- $labels := include "mezzo.labels" (dict "root" . "component" "operator") -}}
{{- $who := printf "only Mezzo and users with the permission admit on podsets.mezzo.dev (cluster administrators, ClusterRole %s-platform-editor)" $cluster -}}
{{- $record := printf "the label mezzo.dev/admitted and the annotations %s" (include "mezzo.guests.record" . | fromYamlArray | join ", ") -}}
# Keeps users from admitting their own Pods: from removing the gate, and from writing the record that says which role pays. It checks
# a permission and not a name, so that it also accepts the accounts of another release.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $cluster }}-admission
  labels:
    {{- $labels | nindent 4 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        operations: [UPDATE]
        resources: [pods]
    namespaceSelector:
      matchExpressions:
        - {key: kubernetes.io/metadata.name, operator: NotIn, values: [kube-system, {{ .Release.Namespace | quote }}]}
  matchConditions:
    - name: gate-or-record
      expression: >-
        request.userInfo.username != 'system:serviceaccount:{{ .Release.Namespace }}:{{ include "mezzo.operator.serviceAccount" . }}' &&
        !request.namespace.startsWith('kube-') && ({{ include "mezzo.guests.hasRecord" "object" }} ||
        {{ include "mezzo.guests.hasRecord" "oldObject" }} || {{ include "mezzo.guests.isGated" "oldObject" }}) &&
        {{ include "mezzo.isInstalled" . }}
  variables:
    - name: isGated
      expression: {{ include "mezzo.guests.isGated" "object" }}
    - name: mayAdmit
      expression: authorizer.group('mezzo.dev').resource('podsets').namespace(request.namespace).check('admit').allowed()
  # The operator ignores the record of a gated Pod, and replaces it at the release. New Pods need no check: a record counts only
  # if it names the uid of its Pod, which the API server chooses.
  validations:
    - expression: >-
        variables.isGated || !{{ include "mezzo.guests.isGated" "oldObject" }} || variables.mayAdmit
      reason: Forbidden
      message: {{ $who }} may remove the gate mezzo.dev/admission; kubectl describe pod shows why the Pod waits
    - expression: >-
        variables.isGated ||
        (object.metadata.?labels[?'mezzo.dev/admitted'] == oldObject.metadata.?labels[?'mezzo.dev/admitted'] &&
        {{ include "mezzo.guests.record" . }}.all(k, object.metadata.?annotations[?k] == oldObject.metadata.?annotations[?k])) ||
        variables.mayAdmit
      reason: Forbidden
      message: {{ $who }} may change {{ $record }}; for another role, tier or priority, replace the Pod
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $cluster }}-admission
  labels:
    {{- $labels | nindent 4 }}
spec:
  policyName: {{ $cluster }}-admission
  validationActions: [Deny]
{{- end }}
