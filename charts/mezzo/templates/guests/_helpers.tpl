{{/* A guest is a Pod of another controller that a role pays for. */}}

{{/* What sets the gate: policy, webhook or none. `helm template` may know the version of Kubernetes without its kinds. */}}
{{- define "mezzo.guests.gate" -}}
{{- $gate := .Values.guests.gate -}}
{{- $hasPolicies := or (include "mezzo.mutatingPolicyVersion" .) (semverCompare ">=1.36.0-0" .Capabilities.KubeVersion.Version) -}}
{{- if eq $gate "auto" -}}
{{- if $hasPolicies -}}policy{{- else -}}webhook{{- end -}}
{{- else if and (eq $gate "policy") (not $hasPolicies) -}}
{{- fail (printf "guests.gate is policy, but this Kubernetes %s serves no MutatingAdmissionPolicy; set it to auto or webhook" .Capabilities.KubeVersion.Version) -}}
{{- else -}}
{{- $gate -}}
{{- end -}}
{{- end -}}

{{/*
Not empty if the operator serves a webhook. Beside a gate policy it only checks the fields of podTemplates. That check is left out
where each rendering would generate another certificate, as under Argo CD, which cannot look into the cluster.
*/}}
{{- define "mezzo.hasWebhook" -}}
{{- $gate := include "mezzo.guests.gate" . -}}
{{- $keepsCertificate := or .Values.guests.webhook.certManager .Values.guests.webhook.secretName (lookup "v1" "Namespace" "" "kube-system") -}}
{{- if or (eq $gate "webhook") (and (eq $gate "policy") $keepsCertificate) -}}true{{- end -}}
{{- end -}}

{{/* Seconds after which Pods start without the operator. Empty for never. */}}
{{- define "mezzo.guests.releaseAfter" -}}
{{- $after := .Values.guests.releaseAfterSeconds -}}
{{- if not (kindIs "string" $after) -}}{{ int64 $after }}{{- end -}}
{{- end -}}

{{/* The account of the watchdog. Empty if no watchdog runs. */}}
{{- define "mezzo.watchdog.serviceAccount" -}}
{{- if include "mezzo.guests.releaseAfter" . -}}
{{- .Values.guests.watchdog.serviceAccountName | default (ternary (printf "%s-watchdog" (include "mezzo.fullname" .)) "" .Values.rbac.create) -}}
{{- end -}}
{{- end -}}

{{- define "mezzo.webhook.secret" -}}
{{- .Values.guests.webhook.secretName | default (printf "%s-webhook" (include "mezzo.fullname" .)) -}}
{{- end -}}

{{/* The same if the chart generates that Secret, or else empty. */}}
{{- define "mezzo.webhook.generatedSecret" -}}
{{- if and (include "mezzo.hasWebhook" .) (not .Values.guests.webhook.certManager) (not .Values.guests.webhook.secretName) -}}
{{- include "mezzo.webhook.secret" . -}}
{{- end -}}
{{- end -}}

{{/* The annotations that record a release, as a CEL list. The label mezzo.dev/admitted belongs to the record too. */}}
{{- define "mezzo.guests.record" -}}
['mezzo.dev/admitted-as', 'mezzo.dev/agent', 'mezzo.dev/reserved', 'mezzo.dev/resources']
{{- end -}}

{{/* CEL about the Pod that the argument names: "object" or "oldObject". */}}
{{- define "mezzo.guests.isGated" -}}
{{ . }}.spec.?schedulingGates.orValue([]).exists(g, g.name == 'mezzo.dev/admission')
{{- end -}}

{{/* CEL: the Pod that the argument names keeps held room from other Pods. It cannot run while it has this gate. */}}
{{- define "mezzo.isStandIn" -}}
{{ . }}.spec.?schedulingGates.orValue([]).exists(g, g.name == 'mezzo.dev/stand-in')
{{- end -}}

{{/* The label alone does not make a task: any user may copy it, but the rule task-metadata guards the annotation. */}}
{{- define "mezzo.isTask" -}}
('mezzo.dev/framework' in {{ . }}.metadata.?labels.orValue({}) && 'mezzo.dev/role-path' in {{ . }}.metadata.?annotations.orValue({}))
{{- end -}}

{{- define "mezzo.guests.hasRecord" -}}
('mezzo.dev/admitted' in {{ . }}.metadata.?labels.orValue({}) || 'mezzo.dev/admitted-as' in {{ . }}.metadata.?annotations.orValue({}))
{{- end -}}

{{/* CEL: the request removes or restores the finalizer by which a Job counts its Pod. */}}
{{- define "mezzo.guests.changesTracking" -}}
(('batch.kubernetes.io/job-tracking' in object.metadata.?finalizers.orValue([])) != ('batch.kubernetes.io/job-tracking' in oldObject.metadata.?finalizers.orValue([])))
{{- end -}}

{{/* CEL: the request changes a guest that has the gate or that Mezzo releases or has released, or the tracking of any Job's Pod. */}}
{{- define "mezzo.guests.isUpdate" -}}
(request.operation == 'UPDATE' && !{{ include "mezzo.isTask" "oldObject" }} && ([oldObject, object].exists(p, 'mezzo.dev/admitted' in p.metadata.?labels.orValue({})) || {{ include "mezzo.guests.isGated" "oldObject" }} || {{ include "mezzo.guests.changesTracking" . }}))
{{- end -}}

{{- /* CEL about the Pod that the argument names: "object" or "oldObject". */ -}}
{{- define "mezzo.limits.isAllowedAbove" -}}
{{ . }}.metadata.?annotations[?'mezzo.dev/above-limit'].orValue('') == 'true'
{{- end -}}
{{- define "mezzo.limits.isMirror" -}}
'kubernetes.io/config.mirror' in {{ . }}.metadata.?annotations.orValue({})
{{- end -}}
{{- define "mezzo.limits.isOfDaemonSet" -}}
{{ . }}.metadata.?ownerReferences.orValue([]).exists(o, o.kind == 'DaemonSet')
{{- end -}}

{{/* CEL: the Pod that the argument names is a plugin of its node. It counts in its role, but no limit delays or stops it. */}}
{{- define "mezzo.guests.isHostDaemon" -}}
({{ include "mezzo.limits.isOfDaemonSet" . }} && ({{ . }}.spec.?hostNetwork.orValue(false) || {{ . }}.spec.?volumes.orValue([]).exists(v, has(v.hostPath))))
{{- end -}}

{{/* CEL: Mezzo may stop the guest that the argument names for a limit. It reads the namespace, so no match condition can use it. */}}
{{- define "mezzo.guests.isUnderLimits" -}}
(('mezzo.dev/admitted' in {{ . }}.metadata.?labels.orValue({}) || namespaceObject.metadata.?labels[?'mezzo.dev/admit'].orValue('') == 'true') &&
{{- print " " }}!({{ include "mezzo.guests.isHostDaemon" . }} || {{ include "mezzo.limits.isMirror" . }} || {{ include "mezzo.limits.isAllowedAbove" . }}))
{{- end -}}

{{/* The match conditions that exempt a Pod from the gate for good. The operator has the same rule in `isNeverGated`. */}}
{{- define "mezzo.guests.exemptions" -}}
- name: not-in-kube-namespace
  expression: "!request.namespace.startsWith('kube-')"
- name: not-a-host-daemon
  expression: {{ printf "!%s" (include "mezzo.guests.isHostDaemon" "object") | quote }}
{{- end -}}

{{/*
Which Pods get the gate. The policy and the webhook both take this, so the API server decides the exemptions and an exempt Pod never
depends on the webhook.
*/}}
{{- define "mezzo.guests.match" -}}
rules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]
failurePolicy: {{ if include "mezzo.guests.releaseAfter" . }}Ignore{{ else }}Fail{{ end }}
selectors:
  namespaceSelector:
    matchExpressions:
      - {key: mezzo.dev/admit, operator: In, values: ["true"]}
      - {key: kubernetes.io/metadata.name, operator: NotIn, values: [kube-system, {{ .Release.Namespace | quote }}]}
      {{- with .Values.operator.watchNamespaces }}
      - {key: kubernetes.io/metadata.name, operator: In, values: {{ toJson . }}}
      {{- end }}
conditions:
  {{- include "mezzo.guests.exemptions" . | nindent 2 }}
  # The API server refuses a gate on a Pod that has a node, as mirror Pods do. If a later policy or webhook gives the Pod a node,
  # the gate is called again, and is taken off.
  - name: gate-must-change
    expression: >-
      !{{ include "mezzo.isTask" "object" }} &&
      (object.spec.?nodeName.orValue('') == '') != {{ include "mezzo.guests.isGated" "object" }} &&
      {{ include "mezzo.isInstalled" . }}
{{- end -}}

{{/* Like a webhook that is not served, a policy changes no Pod while no Pod of Mezzo exists that could release it. */}}
{{- define "mezzo.guests.paramRef" -}}
paramRef:
  namespace: {{ .Release.Namespace }}
  selector:
    matchLabels:
      {{- omit (include "mezzo.selectorLabels" (dict "root" . "component" "operator") | fromYaml) "app.kubernetes.io/component" | toYaml | nindent 6 }}
    matchExpressions:
      - {key: app.kubernetes.io/component, operator: In, values: [operator, watchdog]}
  parameterNotFoundAction: Allow
{{- end -}}

{{/* The ConfigMaps in which the operator stores the measured usage of guests, as a list. */}}
{{- define "mezzo.guests.sizingMaps" -}}
[{{ range $index := until 16 }}{{ if $index }}, {{ end }}mezzo-sizing-{{ $index }}{{ end }}]
{{- end -}}

{{/*
The updates that would undo the extension of a Job's deadline, as an apply of its manifest does. The Job could fail at once, before any
controller reacts. A value below the Job's own is meant to shorten it, and the operator's writes change the credit.
*/}}
{{- define "mezzo.guests.deadlineMatch" -}}
rules:
  - {apiGroups: [batch], apiVersions: [v1], operations: [UPDATE], resources: [jobs]}
namespaceSelector:
  matchLabels: {mezzo.dev/admit: "true"}
  matchExpressions:
    - {key: kubernetes.io/metadata.name, operator: NotIn, values: [kube-system]}
conditions:
  - name: undoes-extension
    expression: >-
      ['mezzo.dev/own-deadline-seconds', 'mezzo.dev/deadline-credit'].all(key, key in object.metadata.?annotations.orValue({}) &&
      object.metadata.annotations[key] == oldObject.metadata.?annotations[?key].orValue('')) &&
      has(object.spec.activeDeadlineSeconds) && object.spec.activeDeadlineSeconds < oldObject.spec.?activeDeadlineSeconds.orValue(0) &&
      object.spec.activeDeadlineSeconds >= int(object.metadata.annotations['mezzo.dev/own-deadline-seconds'])
{{- end -}}
