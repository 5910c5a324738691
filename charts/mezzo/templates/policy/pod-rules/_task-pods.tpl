{{- define "mezzo.podRule.taskPods" -}}
{{- /* Whether the operator has one of the privileges in the namespace of the Pod: a list of names. */ -}}
{{- $isGiven := "(variables.ofJob && %s.exists(p, authorizer.group('mezzo.dev').resource('taskprivileges').name(p).namespace(request.namespace).check('use').allowed()))" -}}
{{- $unless := ", unless the chart value rbac.taskPrivileges gives %s to the jobs of their namespace" -}}
{{- $images := "(%[1]s.spec.containers + %[1]s.spec.?initContainers.orValue([])).map(c, c.image)" -}}
{{- $isJudged := printf "request.operation == 'CREATE' || (request.operation == 'UPDATE' && %s != %s)" (printf $images "object") (printf $images "oldObject") -}}
{{- $orNeverRuns := ternary " || variables.standIn" " || variables.standIn || variables.placeholder" (empty (include "mezzo.placeholders" .)) -}}
# Restricts the operator's account: even if the operator is compromised, it can create no Pod with access to its node, and change no
# Pod that is neither a task nor a guest. Jobs with a podTemplate may have more privileges where the platform team has granted them
# to this account; the operator cannot grant them itself.
conditions:
  - request.userInfo.username == 'system:serviceaccount:{{ .Release.Namespace }}:{{ include "mezzo.operator.serviceAccount" . }}'
  # The rule for guests checks exactly these requests.
  - "!{{ include "mezzo.guests.isUpdate" . }}"
  # The dry run by which the operator tests the gate. It stores nothing, so it may have whatever a mesh injects.
  - >-
    !(request.operation == 'CREATE' && request.?dryRun.orValue(false) && request.?name.orValue('') == 'mezzo-gate-probe'
    {{- with .Values.operator.watchNamespaces }} && request.namespace in {{ toJson . }}{{ end }})
  # Most changes and deletions of tasks pass every validation, so they skip them. A new validation of such writes must narrow this
  # condition.
  - >-
    !(request.?subResource.orValue('') == '' && !({{ $isJudged }}) && {{ include "mezzo.isInScope" . }} &&
    [object, oldObject].all(pod, pod == null || 'mezzo.dev/framework' in pod.metadata.?labels.orValue({})))
variables:
  - name: pod
    expression: "request.operation == 'DELETE' ? oldObject : object"
  # A Pod that creates or removes the folder of a persistent volume: not a task, and it can write only below the folder of all volumes.
  - name: folderPod
    expression: >-
      request.namespace == '{{ .Release.Namespace }}' &&
      'mezzo.dev/volume' in variables.pod.metadata.?labels.orValue({}) &&
      !('mezzo.dev/framework' in variables.pod.metadata.?labels.orValue({}))
  # A Pod that keeps held room. It cannot run, because its gate must be there before and after each write.
  - name: standIn
    expression: >-
      request.namespace == '{{ .Release.Namespace }}' && {{ include "mezzo.isStandIn" "variables.pod" }}
  {{- if include "mezzo.placeholders" . }}
  # A Pod that asks for a node. It cannot run, because no scheduler has this name.
  - name: placeholder
    expression: >-
      request.namespace == '{{ .Release.Namespace }}' &&
      variables.pod.spec.?schedulerName.orValue('') == 'mezzo-placeholder' && variables.pod.spec.?nodeName.orValue('') == ''
  {{- end }}
  # A PodDisruptionBudget must not keep a Pod above its role's limit. So the operator may delete, one at a time and by uid, the bound
  # Pods that limits apply to. It may evict all of these anyway.
  - name: takesBack
    expression: >-
      request.operation == 'DELETE' && request.?name.orValue('') != '' && dyn(request).?options.?preconditions.?uid.hasValue() &&
      oldObject.spec.?nodeName.orValue('') != '' && {{ include "mezzo.guests.isUnderLimits" "oldObject" }}
  # A Framework's template counts as a job's podTemplate. Its tasks cannot add an image or a privilege.
  - name: ofJob
    expression: >-
      object.metadata.?ownerReferences.orValue([]).exists(o, o.?controller.orValue(false) &&
      o.apiVersion.startsWith('mezzo.dev/') && (o.kind in ['ServiceJob', 'AdhocJob'] ||
      o.kind == 'Framework' && 'mezzo.dev/template' in object.metadata.?labels.orValue({})))
  - name: containers
    expression: >-
      object.spec.containers + object.spec.?initContainers.orValue([])
  # Init containers that configure the Pod's own network, as those of a service mesh do.
  - name: networkInits
    expression: >-
      object.spec.?initContainers.orValue([]).filter(c, !object.spec.?hostNetwork.orValue(false) &&
      c.?securityContext.?capabilities.?add.orValue([]).exists(added, added in ['NET_ADMIN', 'NET_RAW']))
  - name: unlistedNetworkInits
    expression: >-
      variables.networkInits
      {{- range .Values.admissionPolicy.meshImages }}.filter(c, !c.image.matches('^{{ replace "." "[.]" . }}([:@]|$)')){{ end }}
  # A Pod is checked when it is created. Of the fields checked here only its images can change later.
  - name: isJudged
    expression: {{ $isJudged }}
validations:
  - expression: "'mezzo.dev/framework' in variables.pod.metadata.?labels.orValue({}) || variables.takesBack || variables.folderPod{{ $orNeverRuns }}"
    reason: Forbidden
    message: the operator may create, change and delete only task Pods, which carry the label mezzo.dev/framework
  - expression: "request.operation != 'UPDATE' || 'mezzo.dev/framework' in oldObject.metadata.?labels.orValue({}){{ $orNeverRuns }}"
    reason: Forbidden
    message: the operator may not turn another Pod into a task
  - expression: >-
      variables.folderPod{{ $orNeverRuns }} ||
      (!request.namespace.startsWith('kube-') && request.namespace != '{{ .Release.Namespace }}')
    reason: Forbidden
    message: tasks may not run in the operator's namespace nor in kube-* namespaces
  {{- with .Values.operator.watchNamespaces }}
  - expression: variables.folderPod{{ $orNeverRuns }} || request.namespace in [{{ range $i, $namespace := . }}{{ if $i }}, {{ end }}'{{ $namespace }}'{{ end }}]
    reason: Forbidden
    message: tasks may run only in the namespaces of the chart value operator.watchNamespaces
  {{- end }}
  - expression: request.?subResource.orValue('') != 'ephemeralcontainers'
    reason: Forbidden
    message: the operator may not add ephemeral containers
  - expression: request.?subResource.orValue('') != 'status' || oldObject.spec.?nodeName.orValue('') == ''
    reason: Forbidden
    message: the operator may write the status of a task only while it has no node
  - expression: >-
      !variables.isJudged || !(object.spec.?hostPID.orValue(false) || object.spec.?hostIPC.orValue(false)) ||
      {{ printf $isGiven "['privileged']" }}
    reason: Forbidden
    message: "task Pods may not share the node's namespaces by hostPID or hostIPC{{ printf $unless "privileged" }}"
  - expression: >-
      !variables.isJudged || !object.spec.?hostNetwork.orValue(false) ||
      {{ printf $isGiven "['privileged', 'host-network']" }}
    reason: Forbidden
    message: "task Pods may not share the node's namespaces by hostNetwork{{ printf $unless "host-network" }}"
  - expression: >-
      !variables.isJudged || object.spec.?volumes.orValue([]).all(v, !has(v.hostPath) ||
      (variables.folderPod && v.hostPath.path == '{{ .Values.operator.volumeRoot }}')) ||
      {{ printf $isGiven "['privileged', 'host-path']" }}
    reason: Forbidden
    message: task Pods may not mount hostPath volumes{{ printf $unless "host-path" }}
  - expression: >-
      !variables.isJudged || !variables.folderPod || variables.containers.all(c,
      c.image == '{{ .Values.operator.volumeImage | default .Values.operator.defaultTaskImage }}')
    reason: Forbidden
    message: Pods for the folders of volumes must use the image of the chart value operator.volumeImage
  - expression: >-
      !variables.isJudged || variables.containers.all(c, !c.?securityContext.?privileged.orValue(false)) ||
      {{ printf $isGiven "['privileged']" }}
    reason: Forbidden
    message: containers of task Pods may not be privileged{{ printf $unless "privileged" }}
  # Without the field, escalation is allowed.
  - expression: >-
      !variables.isJudged || variables.ofJob ||
      variables.containers.all(c, !c.?securityContext.?allowPrivilegeEscalation.orValue(false))
    reason: Forbidden
    message: containers of frameworks' tasks may not ask for privilege escalation
  - expression: >-
      !variables.isJudged || size(variables.unlistedNetworkInits) == 0 ||
      {{ printf $isGiven "['privileged', 'capabilities']" }}
    reason: Forbidden
    messageExpression: >-
      'init container ' + string(variables.unlistedNetworkInits[0].name) + ' may not add NET_ADMIN or NET_RAW; if admission added it for a service mesh,
      list its image in the chart value admissionPolicy.meshImages, without the tag: ' + string(variables.unlistedNetworkInits[0].image)
  # Jobs may add the capabilities that container runtimes grant by default: the list of the Pod Security level baseline.
  - expression: >-
      !variables.isJudged || variables.containers.all(c,
      c.?securityContext.?capabilities.?add.orValue([]).all(added, added == 'NET_BIND_SERVICE' ||
      (added in ['NET_ADMIN', 'NET_RAW'] && variables.networkInits.exists(i, i.name == c.name)) ||
      (variables.folderPod && added in ['DAC_OVERRIDE', 'FOWNER']) ||
      (variables.ofJob && added in ['AUDIT_WRITE', 'CHOWN', 'DAC_OVERRIDE', 'FOWNER', 'FSETID', 'KILL', 'MKNOD', 'SETFCAP',
      'SETGID', 'SETPCAP', 'SETUID', 'SYS_CHROOT']))) ||
      {{ printf $isGiven "['privileged', 'capabilities']" }}
    reason: Forbidden
    message: containers of task Pods may add no capability but NET_BIND_SERVICE{{ printf $unless "capabilities" }}
  - expression: >-
      !variables.isJudged || (variables.containers.all(c,
      c.?securityContext.?procMount.orValue('Default') == 'Default' &&
      !c.?securityContext.?windowsOptions.?hostProcess.orValue(false)) &&
      !object.spec.?securityContext.?windowsOptions.?hostProcess.orValue(false)) ||
      {{ printf $isGiven "['privileged']" }}
    reason: Forbidden
    message: containers of task Pods may neither unmask /proc nor be host processes{{ printf $unless "privileged" }}
  - expression: >-
      !variables.isJudged ||
      ([dyn(object.spec).?securityContext] + variables.containers.map(c, dyn(c).?securityContext)).all(s,
      s.?appArmorProfile.?type.orValue('') != 'Unconfined' &&
      s.?seLinuxOptions.?type.orValue('') in ['', 'container_t', 'container_init_t', 'container_kvm_t', 'container_engine_t']) ||
      {{ printf $isGiven "['privileged']" }}
    reason: Forbidden
    message: task Pods may not leave the confinement by AppArmor or SELinux{{ printf $unless "privileged" }}
  # For a Pod of these classes the kubelet stops any other Pods.
  - expression: >-
      !variables.isJudged || !object.spec.?priorityClassName.orValue('').startsWith('system-') ||
      {{ printf $isGiven "['privileged', 'system-priority']" }}
    reason: Forbidden
    message: task Pods may not have a system priority class{{ printf $unless "system-priority" }}
  # Whoever creates Pods can act as the service accounts of their namespace.
  - expression: >-
      !variables.isJudged ||
      !object.spec.?volumes.orValue([]).exists(v, v.?projected.?sources.orValue([]).exists(s, has(s.serviceAccountToken))) ||
      !authorizer.serviceAccount(request.namespace, object.spec.?serviceAccountName.orValue('default'))
      .group('*').resource('*').check('*').allowed() ||
      {{ printf $isGiven "['privileged']" }}
    reason: Forbidden
    message: task Pods may not have the token of a cluster administrator{{ printf $unless "privileged" }}
{{- end -}}
