{{/* The kinds of guests.gangsOf that can be suspended, as a JSON list of {apiGroups, resources}. */}}
{{- define "mezzo.queued.customKinds" -}}
{{- $others := dict "JobSet" (list "jobset.x-k8s.io/jobsets" "trainer.kubeflow.org/trainjobs") "RayCluster" (list "ray.io/rayclusters" "ray.io/rayjobs") -}}
{{- $kinds := list -}}
{{- range without .Values.guests.gangsOf "LeaderWorkerSet" -}}
{{- range get $others . | default (list (printf "kubeflow.org/%ss" (lower .))) -}}
{{- $kinds = append $kinds (dict "apiGroups" (list (dir .)) "resources" (list (base .))) -}}
{{- end -}}
{{- end -}}
{{- toJson $kinds -}}
{{- end -}}

{{/* Admission rules for Jobs and those kinds, as JSON. (list $ (list "UPDATE")) */}}
{{- define "mezzo.queued.rules" -}}
{{- $rules := list -}}
{{- range prepend (include "mezzo.queued.customKinds" (first .) | fromJsonArray) (dict "apiGroups" (list "batch") "resources" (list "jobs")) -}}
{{- $rules = append $rules (merge (dict "apiVersions" (list "*") "operations" (last $)) .) -}}
{{- end -}}
{{- toJson $rules -}}
{{- end -}}

{{/* CEL about the object that the argument names. */}}
{{- define "mezzo.queued.isSuspended" -}}
(dyn({{ . }}).?spec.?suspend.orValue(false) || dyn({{ . }}).?spec.?runPolicy.?suspend.orValue(false))
{{- end -}}

{{/* CEL: the object has the label of Kueue that the argument names. */}}
{{- define "mezzo.queued.hasLabel" -}}
('kueue.x-k8s.io/{{ . }}' in object.metadata.?labels.orValue({}))
{{- end -}}

{{/* CEL: the request records the run time of an object. */}}
{{- define "mezzo.queued.recordsRunTime" -}}
(object.metadata.?annotations[?'mezzo.dev/run-time'] != oldObject.metadata.?annotations[?'mezzo.dev/run-time'])
{{- end -}}

{{/*
Which requests lose their `suspend: true`, if the namespace also has the annotation mezzo.dev/queues, which no condition can read.
Admission leaves the field to its manager, so a second apply meets no conflict. That apply must not suspend the object either:
mezzo.dev/resumed-for names the manager that created it. Any other client, such as `kubectl patch` or Kueue, can suspend it.

A new object without a queue label matches too, if it is suspended or has a limit on run time. If the namespace has the queue `default`, the
object gets the label of that queue, as under Kueue. Every later step then needs no rule for the default queue.
*/}}
{{- define "mezzo.resume.match" -}}
rules: {{ include "mezzo.queued.rules" (list . (list "CREATE" "UPDATE")) }}
namespaceSelector: {{ toJson (include "mezzo.guests.match" . | fromYaml).selectors.namespaceSelector }}
conditions:
  - name: not-suspended-by-its-owner
    expression: >-
      !object.metadata.?ownerReferences.orValue([]).exists(o, o.kind in ['JobSet', 'TrainJob', 'MPIJob', 'RayJob', 'RayService'])
  - name: relies-on-its-queue
    expression: >-
      !request.namespace.startsWith('kube-') &&
      (!{{ include "mezzo.queued.hasLabel" "queue-name" }} ?
      request.operation == 'CREATE' &&
      ({{ include "mezzo.queued.isSuspended" "object" }} || {{ include "mezzo.queued.hasLabel" "max-exec-time-seconds" }}) :
      {{ include "mezzo.queued.isSuspended" "object" }} &&
      (request.operation == 'CREATE' || !{{ include "mezzo.queued.isSuspended" "oldObject" }} &&
      'mezzo.dev/resumed-for' in oldObject.metadata.?annotations.orValue({}) && has(request.options.fieldManager) &&
      request.options.fieldManager in [string(oldObject.metadata.annotations['mezzo.dev/resumed-for']), 'kubectl-client-side-apply'])) &&
      {{ include "mezzo.isInstalled" . }}
{{- end -}}
