{{- /* CEL: the request gives the Pod the property that the argument defines. */ -}}
{{- define "mezzo.limits.gains" -}}
({{ include . "object" }} && !(oldObject != null && {{ include . "oldObject" }}))
{{- end -}}
{{- define "mezzo.podRule.exemptions" -}}
{{- $isAdmitted := "namespaceObject.metadata.?labels[?'mezzo.dev/admit'].orValue('') == 'true'" -}}
{{- /* CEL: a Pod that was released because no node suited it would come to suit some, and pass the queue. */ -}}
{{- $widens := "(oldObject != null && oldObject.spec.?nodeName.orValue('') == '' && oldObject.metadata.?annotations[?'mezzo.dev/admitted-as'].orValue('').contains('\"unplaced\":') && (request.?subResource.orValue('') == 'resize' || object.spec.?tolerations != oldObject.spec.?tolerations))" -}}
{{- /* CEL: a new Pod skips the gate and kube-scheduler, and has a class for which the kubelet evicts any other Pod. */ -}}
{{- $forcesNode := printf "(oldObject == null && object.spec.?nodeName.orValue('') != '' && object.spec.?priorityClassName.orValue('').startsWith('system-') && !(%s) && !%s)" (include "mezzo.limits.isMirror" "object") (include "mezzo.guests.isHostDaemon" "object") -}}
# Keeps users from giving their Pods what exempts a Pod from limits or shares.
lapses: true
conditions:
  - request.?subResource.orValue('') in ['', 'resize'] && request.operation != 'DELETE'
  - >-
    !{{ include "mezzo.isTask" "object" }} &&
    ({{ include "mezzo.limits.gains" "mezzo.limits.isAllowedAbove" }} ||
    {{ include "mezzo.limits.gains" "mezzo.limits.isOfDaemonSet" }} ||
    {{ include "mezzo.limits.gains" "mezzo.limits.isMirror" }} || {{ $widens }} || {{ $forcesNode }}) &&
    {{ include "mezzo.isInScope" . }}
variables:
  - name: isManaged
    expression: >-
      {{ $isAdmitted }} || {{ include "mezzo.guests.isGated" "object" }} || {{ include "mezzo.guests.hasRecord" "object" }}
validations:
  - expression: >-
      !{{ include "mezzo.limits.gains" "mezzo.limits.isAllowedAbove" }} || variables.mayAdmit
    reason: Forbidden
    message: >-
      only users with the permission admit on podsets.mezzo.dev may set the annotation mezzo.dev/above-limit, and only on the Pod
      itself, not in a template
  # The controller of a kind of DaemonSet writes its status in all namespaces.
  - expression: >-
      !{{ include "mezzo.limits.gains" "mezzo.limits.isOfDaemonSet" }} || !variables.isManaged ||
      object.metadata.ownerReferences.exists(o, o.kind == 'DaemonSet' &&
      authorizer.group(o.apiVersion.split('/')[0]).resource('daemonsets').subresource('status').check('update').allowed()) ||
      variables.mayAdmit
    reason: Forbidden
    message: only the controller of DaemonSets may make a DaemonSet the owner of this Pod; remove that entry of metadata.ownerReferences
  - expression: >-
      !{{ include "mezzo.limits.gains" "mezzo.limits.isMirror" }} || !variables.isManaged ||
      'system:nodes' in request.userInfo.?groups.orValue([]) || variables.mayAdmit
    reason: Forbidden
    message: only a kubelet may create a mirror Pod in this namespace; remove the annotation kubernetes.io/config.mirror
  - expression: >-
      !{{ $widens }} || variables.mayAdmit
    reason: Forbidden
    message: Mezzo has admitted this Pod without a node, so its size and tolerations cannot change until it has one; replace the Pod instead
  - expression: >-
      !{{ $forcesNode }} || !variables.isManaged || variables.mayAdmit
    reason: Forbidden
    message: the kubelet would evict other roles' Pods for a Pod with a system-* PriorityClass and spec.nodeName; select the node with a nodeSelector, or name another class
{{- end -}}
