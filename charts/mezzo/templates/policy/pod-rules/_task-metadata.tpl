{{- define "mezzo.podRule.taskMetadata" -}}
{{- $who := "only Mezzo and cluster administrators" -}}
# A task's role, tier and size are read from its Pod, so users may neither change them nor create a Pod that passes for a task. The
# rule checks a permission and not a name, so that it also accepts the accounts of another release.
lapses: true
conditions:
  - request.?subResource.orValue('') == '' && request.operation != 'DELETE'
  - >-
    request.userInfo.username != 'system:serviceaccount:{{ .Release.Namespace }}:{{ include "mezzo.operator.serviceAccount" . }}' &&
    [object, oldObject].exists(pod, pod != null && (
    pod.metadata.?annotations.orValue({}).exists(k, k in ['mezzo.dev/role-path', 'mezzo.dev/framework-id']) ||
    pod.metadata.?ownerReferences.orValue([]).exists(o, {{ include "mezzo.tasks.isJobOf" "pod" }})))
variables:
  {{- range $field := list "labels" "annotations" }}
  - name: changed_{{ $field }}
    expression: >-
      [object, oldObject].map(pod, dyn(pod.metadata.?{{ $field }}.orValue({})).filter(k,
      (k.startsWith('mezzo.dev/') || k.startsWith('executor-task.mezzo.dev/')) &&
      object.metadata.?{{ $field }}[?k] != oldObject.metadata.?{{ $field }}[?k]))
  {{- end }}
  - name: changed
    expression: >-
      variables.changed_labels[0] + variables.changed_labels[1] + variables.changed_annotations[0] + variables.changed_annotations[1]
validations:
  - expression: request.operation != 'CREATE' || variables.mayAdmit
    reason: Forbidden
    message: >-
      {{ $who }} may create the Pod of a task; remove the annotations mezzo.dev/role-path and mezzo.dev/framework-id, and a
      ServiceJob or AdhocJob from the owners. The label mezzo.dev/role chooses the role of any other Pod
  - expression: request.operation != 'UPDATE' || size(variables.changed) == 0 || variables.mayAdmit
    reason: Forbidden
    messageExpression: >-
      '{{ $who }} may change ' + string(variables.changed[0]) + ' of a task, or make a task of a Pod; change the job or the Framework instead'
  # Removing an owner is allowed: the garbage collector does it after a deletion with --cascade=orphan.
  - expression: >-
      request.operation != 'UPDATE' || object.metadata.?ownerReferences.orValue([]).all(o, !o.apiVersion.startsWith('mezzo.dev/') ||
      oldObject.metadata.?ownerReferences.orValue([]).exists(former,
      former.uid == o.uid && former.name == o.name && former.kind == o.kind && former.apiVersion == o.apiVersion)) ||
      variables.mayAdmit
    reason: Forbidden
    message: {{ $who }} may make a job or a Framework the owner of a task; a ServiceJob adopts the Pods of its name by itself
{{- end -}}

{{- /* CEL: the owner `o` makes the named Pod a task of a job. It is the rule of `ownerOf` in the operator. */ -}}
{{- define "mezzo.tasks.isJobOf" -}}
o.apiVersion.startsWith('mezzo.dev/') && o.kind in ['ServiceJob', 'AdhocJob'] && {{ . }}.metadata.name.startsWith(o.name + '-') && {{ . }}.metadata.name.matches('-[0-9]+-[0-9]+$')
{{- end }}
