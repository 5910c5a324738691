{{- /* CEL: what a running Pod requests of the resource `r`, without the overhead, which cannot change. */ -}}
{{- define "mezzo.limits.request" -}}
({{ . }}.spec.?resources.?requests[?r].hasValue() ? [{{ . }}.spec] :
{{ . }}.spec.containers + {{ . }}.spec.?initContainers.orValue([]).filter(c, c.?restartPolicy.orValue('') == 'Always'))
.map(c, quantity(string(c.?resources.?requests[?r].orValue('0'))).asApproximateFloat()).sum()
{{- end -}}
{{- if .Values.admissionPolicy.enabled }}
{{- $cluster := include "mezzo.clusterName" . -}}
{{- $labels := include "mezzo.labels" (dict "root" . "component" "operator") -}}
{{- $isAdmitted := "namespaceObject.metadata.?labels[?'mezzo.dev/admit'].orValue('') == 'true'" -}}
{{- $isInScope := include "mezzo.isInScope" . -}}
# Keeps a controller from replacing a Pod that the operator has evicted for passing a limit. The parameters are the PodSets that the
# operator stores for this, so the policy costs nothing in a namespace without one.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $cluster }}-over-limit
  labels:
    {{- $labels | nindent 4 }}
spec:
  # Pods must not depend on the CRD.
  failurePolicy: Ignore
  paramKind: {apiVersion: mezzo.dev/v1alpha1, kind: PodSet}
  matchConstraints:
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        operations: [CREATE]
        resources: [pods]
    namespaceSelector:
      matchExpressions:
        - {key: mezzo.dev/admit, operator: In, values: ["true"]}
  matchConditions:
    - name: avoids-the-gate
      expression: >-
        !{{ include "mezzo.isTask" "object" }} &&
        !({{ include "mezzo.guests.isGated" "object" }} || {{ include "mezzo.limits.isAllowedAbove" "object" }} ||
        {{ include "mezzo.guests.isHostDaemon" "object" }} || {{ include "mezzo.limits.isMirror" "object" }}) &&
        {{ include "mezzo.isInstalled" . }}
  validations:
    - expression: >-
        params == null ||
        !object.metadata.?ownerReferences.orValue([]).exists(o, o.uid == params.metadata.ownerReferences[0].uid)
      reason: Forbidden
      messageExpression: string(params.metadata.annotations['mezzo.dev/answer'])
---
# Refuses a resize that needs more than a Quota has left. The status of a Quota is a few seconds old, so the operator stops a Pod
# that passes a limit all the same.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $cluster }}-resize
  labels:
    {{- $labels | nindent 4 }}
spec:
  failurePolicy: Ignore
  paramKind: {apiVersion: mezzo.dev/v1alpha1, kind: Quota}
  matchConstraints:
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        operations: [UPDATE]
        resources: [pods/resize]
  matchConditions:
    # The operator resizes executors, within the offers that their frameworks have accepted.
    - name: not-the-operator
      expression: >-
        request.userInfo.username != 'system:serviceaccount:{{ .Release.Namespace }}:{{ include "mezzo.operator.serviceAccount" . }}' &&
        {{ $isInScope }} && {{ include "mezzo.isInstalled" . }}
  variables:
    - name: labels
      expression: oldObject.metadata.?labels.orValue({})
    - name: annotations
      expression: oldObject.metadata.?annotations.orValue({})
    - name: isTask
      expression: {{ include "mezzo.isTask" "oldObject" | quote }}
    # The terms of the Pod's release as JSON; empty if Mezzo has not released this Pod.
    - name: record
      expression: >-
        variables.annotations[?'mezzo.dev/admitted-as'].orValue('').contains(oldObject.metadata.uid) ?
        string(variables.annotations['mezzo.dev/admitted-as']) : ''
    - name: isChecked
      expression: >-
        variables.isTask || (variables.record != '' || {{ $isAdmitted }}) &&
        !({{ include "mezzo.guests.isGated" "oldObject" }} || {{ include "mezzo.limits.isAllowedAbove" "oldObject" }} ||
        {{ include "mezzo.guests.isHostDaemon" "oldObject" }})
    # Only the operator knows whether a Pod without a record may use the role that it names, so its namespace's role must fit too.
    - name: roles
      expression: >-
        variables.isTask ? [string(variables.annotations[?'mezzo.dev/role-path'].orValue('*'))] :
        variables.record != '' ? [variables.record.find('"role":"[^"]*').split('"')[3]] :
        [string(variables.labels[?'mezzo.dev/role'].or(variables.annotations[?'mezzo.dev/role']).orValue('')).trim(),
        string(namespaceObject.metadata.?annotations[?'mezzo.dev/role'].or(namespaceObject.metadata.?labels[?'mezzo.dev/role']).orValue('')).trim()]
    - name: isWithin
      expression: >-
        variables.roles.all(r, r == '') ? params.spec.role == '*' : variables.roles.exists(r,
        [r, r.replace('.', '/')].exists(path, (path + '/').startsWith(params.spec.role + '/')))
    - name: tier
      expression: >-
        variables.record != '' ? variables.record.find('"tier":"[^"]*').split('"')[3] :
        !variables.isTask && (oldObject.spec.?priorityClassName.orValue('').startsWith('system-') ||
        {{ include "mezzo.limits.isOfDaemonSet" "oldObject" }}) ? 'production' :
        string(variables.labels[?'mezzo.dev/tier'].or(variables.annotations[?'mezzo.dev/tier']).orValue(
        oldObject.metadata.?ownerReferences.orValue([]).exists(o, o.?controller.orValue(false)) ? 'preemptible' : 'production'))
    # Only the operator knows whether such a Pod is protected, and so production. The limits of both tiers must fit.
    - name: mayBeProtected
      expression: >-
        !variables.isTask && variables.record == '' && !('mezzo.dev/tier' in variables.labels || 'mezzo.dev/tier' in variables.annotations) &&
        namespaceObject.metadata.?labels[?'mezzo.dev/protect-stateful'].orValue('') == 'true'
    - name: headrooms
      expression: >-
        [params.?status.?headroom.orValue({})] + params.?status.?tiers.orValue([])
        .filter(t, t.tier == variables.tier || variables.mayBeProtected && t.tier == 'production').map(t, t.headroom)
    # Each entry names a resource, and what is left of it. Half a milli-CPU covers the error of floating point.
    - name: lacks
      expression: >-
        [['cpu', 'cpus'], ['memory', 'mem']].map(names, variables.headrooms.filter(left, names[1] in left && [names[0]].exists(r,
        {{- include "mezzo.limits.request" "object" | nindent 8 }} -
        {{- include "mezzo.limits.request" "oldObject" | nindent 8 }} >
        quantity(string(left[names[1]])).asApproximateFloat() + 0.0005)).map(left, names[1] + ' ' + string(left[names[1]])).join(', '))
        .filter(text, text != '')
  validations:
    - expression: params == null || !variables.isChecked || !variables.isWithin || variables.lacks.size() == 0
      reason: Forbidden
      messageExpression: >-
        'the resize would pass a limit of role ' + params.spec.role + ': Quota ' + params.metadata.name + ' has only ' +
        variables.lacks.join(', ') + ' left that is neither used nor reserved; request less, or raise the Quota'
{{- $params := dict "resize" dict "over-limit" (dict "matchLabels" (dict "mezzo.dev/refuses" "controller")) }}
{{- range $name, $selector := $params }}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $cluster }}-{{ $name }}
  labels:
    {{- $labels | nindent 4 }}
spec:
  policyName: {{ $cluster }}-{{ $name }}
  paramRef:
    selector: {{ toJson $selector }}
    parameterNotFoundAction: Allow
  validationActions: [Deny]
{{- end }}
{{- end }}
