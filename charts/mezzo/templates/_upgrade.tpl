{{/* Describes the operator that this upgrade replaces, as YAML. Empty if Helm sees no cluster. */}}
{{- define "mezzo.former" -}}
{{- if .Release.IsUpgrade -}}
{{- with lookup "apps/v1" "Deployment" .Release.Namespace (printf "%s-operator" (include "mezzo.fullname" .)) -}}
version: {{ dig "metadata" "labels" "helm.sh/chart" "" . | regexFind `\d+\.\d+\.\d+` | quote }}
uid: {{ .metadata.uid | quote }}
account: {{ .spec.template.spec.serviceAccountName | quote }}
isReady: {{ gt (int (dig "status" "readyReplicas" 0 .)) 0 }}
{{- range .spec.template.spec.containers }}
{{- if eq .name "operator" }}
image: {{ .image | quote }}
{{- end }}
{{- end }}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* Not empty in an upgrade from 0.1.0 to 0.4.0, which all call themselves 0.1.0. */}}
{{- define "mezzo.former.isEarly" -}}
{{- if eq (get (include "mezzo.former" . | fromYaml) "version") "0.1.0" -}}true{{- end -}}
{{- end -}}

{{/*
Not empty if this upgrade leaves the journal's Pod running, because an operator up to 0.5.0 may still lead. That operator would give
the Pod's capacity to a waiting task, and lose the usage of the running hour if the journal is away when it stops. A journal that is
not ready, or that the new operators could not call, is replaced all the same.
*/}}
{{- define "mezzo.journal.staysBehind" -}}
{{- $set := lookup "apps/v1" "StatefulSet" .Release.Namespace (include "mezzo.journal.name" .) | default dict -}}
{{- if dig "status" "readyReplicas" 0 $set -}}
{{- $journal := first $set.spec.template.spec.containers -}}
{{- $client := printf "system:serviceaccount:%s:%s" .Release.Namespace (include "mezzo.operator.serviceAccount" .) -}}
{{- $isCallable := and (has $client $journal.args) (eq (has "--tls-dir" $journal.args) (not (not .Values.tls.enabled))) -}}
{{- range (lookup "v1" "Pod" .Release.Namespace "").items -}}
{{- $labels := .metadata.labels | default dict -}}
{{- $isOperator := and (eq (get $labels "app.kubernetes.io/component") "operator") (not .metadata.deletionTimestamp) -}}
{{- $isEarlier := has (get $labels "app.kubernetes.io/version") (list "0.1.0" "0.5.0") -}}
{{- if and $isCallable $isOperator $isEarlier (eq (dig "status" "phase" "" .) "Running") -}}true{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{- define "mezzo.rolloutRules" -}}
# To stop the old Pods of Mezzo's own Deployments if a new one finds no room beside them.
- apiGroups: [apps]
  resources: [replicasets]
  verbs: [get]
- apiGroups: [apps]
  resources: [replicasets/scale]
  verbs: [patch]
{{- end -}}

{{/* Not empty unless the user has accepted the image. The value names a version, so it does not hold for the next upgrade. */}}
{{- define "mezzo.image.isChecked" -}}
{{- if ne (.Values.image.acceptFor | default "") .Chart.AppVersion -}}true{{- end -}}
{{- end -}}

{{/*
Refuses an upgrade that changes the chart's version and keeps the image. A tag such as "latest" that is always pulled may name
a new image by now, so it only gets a warning, which this returns. The watchdog's Pod checks what an image really contains.
*/}}
{{- define "mezzo.image.check" -}}
{{- $former := include "mezzo.former" . | fromYaml -}}
{{- $image := include "mezzo.image" . -}}
{{- $isNewChart := and $former.version (ne $former.version (regexFind `\d+\.\d+\.\d+` .Chart.Version)) -}}
{{- $isKept := and (eq $image ($former.image | default "")) (or .Values.image.tag .Values.image.digest) -}}
{{- if and $isNewChart $isKept (include "mezzo.image.isChecked" .) -}}
{{- $problem := printf "this chart is Mezzo %s, but your values still name the image of the earlier installation, %s." .Chart.AppVersion $image -}}
{{- if and (eq .Values.image.pullPolicy "Always") (not (regexMatch `@|:v?\d+\.\d+\.\d+$` $image)) -}}
WARNING: {{ $problem }} Unless you have pushed {{ .Chart.AppVersion }} under that tag, the old operator still runs. mezzo doctor compares its own version with the operator's.
{{- else -}}
{{- fail (printf "%s Push the new image, and name it in image.%s. To keep this image, set image.acceptFor=%s." $problem (ternary "tag" "digest" (empty .Values.image.digest)) .Chart.AppVersion) -}}
{{- end -}}
{{- end -}}
{{- end -}}
