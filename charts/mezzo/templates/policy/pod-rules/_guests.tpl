{{- /* CEL: two maps are equal except for some keys. (list "new" "old" "['key']") */ -}}
{{- define "mezzo.equalExcept" -}}
{{- $new := printf "dyn(%s)" (index . 0) -}}
{{- $old := printf "dyn(%s)" (index . 1) -}}
{{ $new }}.all(k, k in {{ index . 2 }} || k in {{ $old }}) && {{ $old }}.all(k, k in {{ index . 2 }} || (k in {{ $new }} && {{ $new }}[k] == {{ $old }}[k]))
{{- end -}}
{{- /* CEL: the metadata is unchanged except for three lists of keys: fields, labels and annotations. */ -}}
{{- define "mezzo.guests.keepsMetadata" -}}
{{ include "mezzo.equalExcept" (list "object.metadata" "oldObject.metadata" (index . 0)) }} &&
{{ include "mezzo.equalExcept" (list "object.metadata.?labels.orValue({})" "oldObject.metadata.?labels.orValue({})" (index . 1)) }} &&
{{ include "mezzo.equalExcept" (list "object.metadata.?annotations.orValue({})" "oldObject.metadata.?annotations.orValue({})" (index . 2)) }}
{{- end -}}
{{- define "mezzo.podRule.guests" -}}
{{- $isAccount := printf "request.userInfo.username == 'system:serviceaccount:%s:%%s'" .Release.Namespace -}}
{{- $isOperator := printf $isAccount (include "mezzo.operator.serviceAccount" .) -}}
{{- $ownMetadata := "['labels', 'annotations', 'generation', 'managedFields']" -}}
{{- $onlyNominates := include "mezzo.equalExcept" (list "object.status" "oldObject.status" "['nominatedNodeName']") -}}
{{- $keepsOtherGates := "oldObject.spec.?schedulingGates.orValue([]).all(g, g.name == 'mezzo.dev/admission' || g in object.spec.?schedulingGates.orValue([]))" -}}
{{- /* Of the affinity, the API server lets only the node affinity of a gated Pod change, and its required terms only become narrower. */ -}}
{{- $preferred := "spec.?affinity.?nodeAffinity.?preferredDuringSchedulingIgnoredDuringExecution.orValue([])" -}}
{{- $onlyPins := printf "(object.spec.?affinity == oldObject.spec.?affinity || %s && %s && !%s && object.%s == oldObject.%s)" $isOperator (include "mezzo.guests.isGated" "oldObject") (include "mezzo.guests.isGated" "object") $preferred $preferred -}}
{{- $onlyUngates := printf "%s && %s && %s" (include "mezzo.equalExcept" (list "object.spec" "oldObject.spec" "['schedulingGates', 'affinity']")) $keepsOtherGates $onlyPins -}}
{{- /* The watchdog changes the requests of an operator that finds no room, but never its limits. */ -}}
{{- $limits := "spec.containers.map(c, c.?resources.?limits.orValue({}))" -}}
{{- $resizesOperator := printf "request.?subResource.orValue('') == 'resize' && request.namespace == '%s' && oldObject.metadata.?labels[?'app.kubernetes.io/component'].orValue('') == 'operator' && object.%s == oldObject.%s" .Release.Namespace $limits $limits -}}
# Restricts what operator and watchdog write to the Pods of other controllers: the nomination, the release, and the finalizer by
# which a Job would count an eviction as a failure. The rule task-pods checks all other writes of the operator.
conditions:
  - request.operation == 'UPDATE'
  - >-
    {{ $isOperator }} ? {{ include "mezzo.guests.isUpdate" . }} :
    {{ with include "mezzo.watchdog.serviceAccount" . }}{{ printf $isAccount . }} && !({{ $resizesOperator }}){{ else }}false{{ end }}
  # The nomination and the release of a gated Pod, which has no node, pass every validation. They skip them, as in task-pods.
  - >-
    !({{ $isOperator }} && {{ include "mezzo.guests.isGated" "oldObject" }} && {{ include "mezzo.isInScope" . }} &&
    (request.?subResource.orValue('') == 'status' ?
    {{ $onlyNominates }} && {{ include "mezzo.equalExcept" (list "object.metadata" "oldObject.metadata" "['managedFields']") }} :
    !{{ include "mezzo.guests.isGated" "object" }} && {{ $onlyUngates }} &&
    {{- include "mezzo.guests.keepsMetadata" (list $ownMetadata "['mezzo.dev/admitted']" (include "mezzo.guests.record" .)) | nindent 4 }}))
variables:
  # A write of the status cannot change the spec, and other writes cannot change the status. Both can change the metadata.
  - name: isStatus
    expression: request.?subResource.orValue('') == 'status'
  - name: wasGated
    expression: {{ include "mezzo.guests.isGated" "oldObject" }}
  - name: isAdmitted
    expression: >-
      'mezzo.dev/admitted' in oldObject.metadata.?labels.orValue({}) || namespaceObject.metadata.?labels[?'mezzo.dev/admit'].orValue('') == 'true'
  - name: freesStandIn
    expression: >-
      request.namespace == '{{ .Release.Namespace }}' && variables.isStatus && {{ include "mezzo.isStandIn" "oldObject" }} &&
      object.status.?nominatedNodeName.orValue('') == ''
  - name: isTracking
    expression: >-
      {{ $isOperator }} && request.?subResource.orValue('') == '' && !variables.wasGated &&
      {{ include "mezzo.guests.changesTracking" . }}
  # A Pod without a gate gets a record if it was pending before its namespace was admitted, and a new one if it has lost its room.
  - name: isRelease
    expression: >-
      variables.wasGated ? !{{ include "mezzo.guests.isGated" "object" }} :
      {{ $isOperator }} && !variables.isStatus && !variables.isTracking && variables.isAdmitted &&
      (oldObject.spec.?schedulerName.orValue('') != 'default-scheduler' ||
      oldObject.status.?conditions.orValue([]).exists(c, c.?reason.orValue('') in ['Unschedulable', 'SchedulerError']))
  - name: ownMetadata
    expression: "{{ $ownMetadata }} + (variables.isTracking ? ['finalizers'] : [])"
  - name: ownLabels
    expression: "variables.isRelease ? ['mezzo.dev/admitted'] : []"
  - name: ownAnnotations
    expression: "variables.isRelease ? {{ include "mezzo.guests.record" . }} : variables.isTracking ? ['mezzo.dev/untracked-at'] : []"
validations:
  - expression: >-
      variables.freesStandIn || {{ include "mezzo.isInScope" . }}
    reason: Forbidden
    message: Mezzo may not admit Pods in its own namespace, in kube-* namespaces or outside the chart value operator.watchNamespaces
  - expression: variables.isTracking || oldObject.spec.?nodeName.orValue('') == ''
    reason: Forbidden
    message: Mezzo may change the Pod of another controller only while it has no node
  - expression: >-
      !variables.isTracking ||
      object.metadata.?finalizers.orValue([]).filter(f, f != 'batch.kubernetes.io/job-tracking') ==
      oldObject.metadata.?finalizers.orValue([]).filter(f, f != 'batch.kubernetes.io/job-tracking') &&
      ('batch.kubernetes.io/job-tracking' in object.metadata.?finalizers.orValue([]) ?
      'mezzo.dev/untracked-at' in oldObject.metadata.?annotations.orValue({}) : variables.isAdmitted)
    reason: Forbidden
    message: Mezzo may only remove a Job's finalizer from a Pod that it may evict, and restore it
  - expression: >-
      variables.isStatus || {{ $onlyUngates }}
    reason: Forbidden
    message: in the spec of another controller's Pod, Mezzo may only remove the gate mezzo.dev/admission, and narrow the required node affinity as it does so
  - expression: >-
      {{- include "mezzo.guests.keepsMetadata" (list "variables.ownMetadata" "variables.ownLabels" "variables.ownAnnotations") | nindent 6 }}
    reason: Forbidden
    message: in the metadata of another controller's Pod, Mezzo may only record the admission
  - expression: >-
      !variables.isStatus || {{ $onlyNominates }}
    reason: Forbidden
    message: in the status of another controller's Pod, Mezzo may only write nominatedNodeName
  - expression: >-
      {{ $isOperator }} || variables.freesStandIn || (variables.wasGated && object.status.?nominatedNodeName.orValue('') == '' &&
      !(variables.isRelease && {{ include "mezzo.guests.hasRecord" "object" }}))
    reason: Forbidden
    message: the watchdog may only remove Mezzo's nomination, gate and record from a gated Pod
{{- end -}}
