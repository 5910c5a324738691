{{- define "mezzo.podRule.admission" -}}
{{- $cluster := include "mezzo.clusterName" . -}}
{{- $who := printf "only Mezzo and users with the permission admit on podsets.mezzo.dev (cluster administrators, ClusterRole %s-platform-editor)" $cluster -}}
{{- $record := printf "the label mezzo.dev/admitted and the annotations %s" (include "mezzo.guests.record" . | fromYamlArray | join ", ") -}}
# Keeps users from admitting their own Pods: from removing the gate, and from writing the record that says which role pays. It checks
# a permission and not a name, so that it also accepts the accounts of another release.
lapses: true
conditions:
  - request.operation == 'UPDATE' && request.?subResource.orValue('') == '' && request.namespace != '{{ .Release.Namespace }}'
  - >-
    request.userInfo.username != 'system:serviceaccount:{{ .Release.Namespace }}:{{ include "mezzo.operator.serviceAccount" . }}' &&
    !request.namespace.startsWith('kube-') && ({{ include "mezzo.guests.hasRecord" "object" }} ||
    {{ include "mezzo.guests.hasRecord" "oldObject" }} || {{ include "mezzo.guests.isGated" "oldObject" }})
variables:
  - name: isGated
    expression: {{ include "mezzo.guests.isGated" "object" }}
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
{{- end -}}
