{{/* Every template asks for the name first, so the values are checked here. --reuse-values drops the defaults of a new chart. */}}
{{- define "mezzo.name" -}}
{{- range list "podSecurityContext" "containerSecurityContext" "openshift" "guests" "journal" "console" "placeholders" "stages" "logUrl" -}}
{{- if not (hasKey $.Values .) -}}
{{- fail (printf "the value %s is missing. Do not set it to null, and upgrade with --reset-then-reuse-values in place of --reuse-values" .) -}}
{{- end -}}
{{- end -}}
{{- range $section, $key := dict "service" "httpsPort" "tls" "plainPort" -}}
{{- if kindIs "invalid" (index $.Values $section $key) -}}
{{- fail (printf "the value %s.%s is missing. Do not set it to null, and upgrade with --reset-then-reuse-values in place of --reuse-values" $section $key) -}}
{{- end -}}
{{- end -}}
{{- default .Chart.Name .Values.nameOverride | trunc 63 | trimSuffix "-" -}}
{{- end -}}

{{/* Release "mezzo" of chart "mezzo" is plain "mezzo". Room is left for the longest suffix. */}}
{{- define "mezzo.fullname" -}}
{{- if .Values.fullnameOverride -}}
{{- .Values.fullnameOverride | trunc 44 | trimSuffix "-" -}}
{{- else -}}
{{- $name := include "mezzo.name" . -}}
{{- if contains $name .Release.Name -}}
{{- .Release.Name | trunc 44 | trimSuffix "-" -}}
{{- else -}}
{{- printf "%s-%s" .Release.Name $name | trunc 44 | trimSuffix "-" -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* Names of cluster-wide objects include the namespace, so that releases of one name do not conflict. */}}
{{- define "mezzo.clusterName" -}}
{{- if eq .Release.Namespace (include "mezzo.fullname" .) -}}
{{- include "mezzo.fullname" . -}}
{{- else -}}
{{- printf "%s-%s" .Release.Namespace (include "mezzo.fullname" .) -}}
{{- end -}}
{{- end -}}

{{/* The default PriorityClass of the chart's Pods. */}}
{{- define "mezzo.ownClass" -}}
{{- printf "%s-own-pods" (include "mezzo.clusterName" .) -}}
{{- end -}}

{{/* The default PriorityClass of the watchdog and the console. */}}
{{- define "mezzo.lowerOwnClass" -}}
{{- printf "%s-lower" (include "mezzo.ownClass" .) -}}
{{- end -}}

{{/* The default PriorityClass of revocable tasks. */}}
{{- define "mezzo.revocableClass" -}}
{{- printf "%s-revocable" (include "mezzo.clusterName" .) -}}
{{- end -}}

{{/* The settings of placeholder Pods, or empty. The value of a PriorityClass cannot change, so it is part of the name. */}}
{{- define "mezzo.placeholders" -}}
{{- if ne (toString .Values.placeholders.enabled) "false" -}}
{{- $priority := int .Values.placeholders.priority -}}
{{- if or (lt $priority -10) (gt $priority -1) -}}
{{- fail "placeholders.priority must be from -10 to -1: Cluster Autoscaler adds no node for a Pod below -10, and real Pods must rank higher" -}}
{{- end -}}
class: {{ printf "%s-placeholder%d" (include "mezzo.clusterName" .) $priority }}
priority: {{ $priority }}
maxPods: {{ .Values.placeholders.maxPods }}
{{- end -}}
{{- end -}}

{{/* The PriorityClasses of tiers: production=high,revocable=low */}}
{{- define "mezzo.priorityClasses" -}}
{{- $named := default dict .Values.operator.priorityClasses -}}
{{- $classes := list -}}
{{- range $tier := list "production" "preemptible" "revocable" -}}
{{- $class := get $named $tier | default (ternary (include "mezzo.revocableClass" $) "" (eq $tier "revocable")) -}}
{{- with $class -}}{{- $classes = append $classes (printf "%s=%s" $tier .) -}}{{- end -}}
{{- end -}}
{{- join "," $classes -}}
{{- end -}}

{{/* (dict "root" $ "component" "operator") */}}
{{- define "mezzo.selectorLabels" -}}
app.kubernetes.io/name: {{ include "mezzo.name" .root }}
app.kubernetes.io/instance: {{ .root.Release.Name }}
app.kubernetes.io/component: {{ .component }}
{{- end -}}

{{/* The same with "more": labels of this object alone. If a key is set twice, selectors win, then the most specific value. */}}
{{- define "mezzo.labels" -}}
{{- $standard := dict
      "helm.sh/chart" (printf "%s-%s" .root.Chart.Name .root.Chart.Version | replace "+" "_" | trunc 63 | trimSuffix "-")
      "app.kubernetes.io/version" .root.Chart.AppVersion
      "app.kubernetes.io/managed-by" .root.Release.Service
      "app.kubernetes.io/part-of" "mezzo" -}}
{{- $selector := include "mezzo.selectorLabels" . | fromYaml -}}
{{- toYaml (merge (dict) $selector (default dict .more) .root.Values.commonLabels $standard) -}}
{{- end -}}

{{- define "mezzo.image" -}}
{{- $repository := .Values.image.repository -}}
{{- if .Values.image.registry }}{{ $repository = printf "%s/%s" .Values.image.registry $repository }}{{ end -}}
{{- if .Values.image.digest -}}
{{- printf "%s@%s" $repository .Values.image.digest -}}
{{- else -}}
{{- printf "%s:%s" $repository (default .Chart.AppVersion .Values.image.tag) -}}
{{- end -}}
{{- end -}}

{{- define "mezzo.operator.serviceAccount" -}}
{{- if .Values.operator.serviceAccount.create -}}
{{- default (printf "%s-operator" (include "mezzo.fullname" .)) .Values.operator.serviceAccount.name -}}
{{- else -}}
{{- required "operator.serviceAccount.name must name the account to use when operator.serviceAccount.create is false" .Values.operator.serviceAccount.name -}}
{{- end -}}
{{- end -}}

{{/* Service behind which executors find the agent of their node. */}}
{{- define "mezzo.agent.executorService" -}}
{{ include "mezzo.fullname" . }}-executors
{{- end }}

{{- define "mezzo.agent.serviceAccount" -}}
{{- if .Values.agent.serviceAccount.create -}}
{{- default (printf "%s-agent" (include "mezzo.fullname" .)) .Values.agent.serviceAccount.name -}}
{{- else -}}
{{- required "agent.serviceAccount.name must name the account to use when agent.serviceAccount.create is false" .Values.agent.serviceAccount.name -}}
{{- end -}}
{{- end -}}

{{/* Where the release's Pods call the operator: the port with the user's certificate, or else the one with the operator's own. */}}
{{- define "mezzo.url" -}}
{{- $port := ternary .Values.service.httpPort .Values.service.httpsPort .Values.tls.enabled -}}
{{- printf "https://%s.%s:%v" (include "mezzo.fullname" .) .Release.Namespace $port -}}
{{- end -}}

{{/* Not empty unless the port `http` is closed. With tls.enabled it is not plain, so it stays. */}}
{{- define "mezzo.hasHttpPort" -}}
{{- if or .Values.tls.enabled .Values.tls.plainPort -}}true{{- end -}}
{{- end -}}

{{/* The HTTPS port of the operator's Pods. The next one serves metrics. Both avoid the port that the user gave the webhook. */}}
{{- define "mezzo.httpsPodPort" -}}
{{- ternary 9443 8443 (has (int .Values.guests.webhook.port) (list 8443 8444)) -}}
{{- end -}}

{{/* Of the port `http`. */}}
{{- define "mezzo.scheme" -}}
{{- ternary "https" "http" .Values.tls.enabled -}}
{{- end -}}

{{- define "mezzo.journal.name" -}}
{{ include "mezzo.fullname" . }}-journal
{{- end }}

{{/* Of its volume. One that exists keeps its size until a value names another: it cannot shrink, and not every class lets it grow. */}}
{{- define "mezzo.journal.size" -}}
{{- $claim := lookup "v1" "PersistentVolumeClaim" .Release.Namespace (include "mezzo.journal.name" .) | default dict -}}
{{- $existing := dig "spec" "resources" "requests" "storage" "" $claim -}}
{{- .Values.journal.store.size | default $existing | default "10Gi" -}}
{{- end -}}

{{- define "mezzo.journal.url" -}}
{{- $name := printf "%s.%s" (include "mezzo.journal.name" .) .Release.Namespace -}}
{{- $host := default $name .Values.journal.store.clusterIP -}}
{{- printf "https://%s:%d" (ternary (printf "[%s]" $host) $host (contains ":" $host)) (ternary 8080 8443 .Values.tls.enabled) -}}
{{- end -}}

{{/*
Not empty when the release keeps the journal itself: when that is enabled or, if the value is neither true nor false, where the default
storage class makes volumes.
*/}}
{{- define "mezzo.journal.isStored" -}}
{{- $enabled := .Values.journal.store.enabled -}}
{{- if and $enabled .Values.journal.secret -}}
{{- fail "journal.secret and journal.store.enabled are both set, but the journal is kept in one place: unset one of them" -}}
{{- else if kindIs "bool" $enabled -}}
{{- if $enabled -}}true{{- end -}}
{{- else if not (or .Values.journal.secret (include "mezzo.journal.isNamed" .)) -}}
{{- include "mezzo.journal.isThere" . -}}
{{- end -}}
{{- end -}}

{{/* Not empty when flags or environment of the operator name a journal. */}}
{{- define "mezzo.journal.isNamed" -}}
{{- range .Values.operator.extraArgs -}}
{{- if regexMatch "^--journal(=|$)" (toString .) -}}true{{- end -}}
{{- end -}}
{{- range .Values.operator.extraEnv -}}
{{- if eq .name "MEZZO_JOURNAL" -}}true{{- end -}}
{{- end -}}
{{- end -}}

{{/*
Not empty where a new installation gets a volume from the storage class, or an upgrade finds the journal there: it begins nothing that
might have to wait. Classes of kubernetes.io make volumes only with a driver that may be missing. Without rbac.create somebody has to
let the journal review tokens. `helm template` sees no cluster, and finds neither.
*/}}
{{- define "mezzo.journal.isThere" -}}
{{- if .Release.IsUpgrade -}}
{{- if lookup "v1" "ServiceAccount" .Release.Namespace (include "mezzo.journal.name" .) -}}true{{- end -}}
{{- else if .Values.rbac.create -}}
{{- $class := .Values.journal.store.storageClassName | default "" -}}
{{- range (lookup "storage.k8s.io/v1" "StorageClass" "" "" | default dict).items -}}
{{- $isDefault := eq (dig "metadata" "annotations" "storageclass.kubernetes.io/is-default-class" "" .) "true" -}}
{{- if $class -}}
{{- if eq .metadata.name $class -}}true{{- end -}}
{{- else if and $isDefault (not (hasPrefix "kubernetes.io/" .provisioner)) -}}
true
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{- define "mezzo.tls.secret" -}}
{{- if .Values.tls.secretName -}}
{{- .Values.tls.secretName -}}
{{- else if .Values.tls.certManager.enabled -}}
{{- include "mezzo.fullname" . }}-tls
{{- else -}}
{{- required "tls.enabled needs tls.secretName, a Secret with tls.crt and tls.key, or tls.certManager.enabled" .Values.tls.secretName -}}
{{- end -}}
{{- end -}}

{{/* Not empty unless the public CAs verify `mezzo.url`. */}}
{{- define "mezzo.tls.hasCa" -}}
{{- if or (not .Values.tls.enabled) .Values.tls.caKey -}}true{{- end -}}
{{- end -}}

{{/* The same for the node agents. An agent.reportUrl with another port is not the operator's, so its own CA does not verify it. */}}
{{- define "mezzo.tls.agentHasCa" -}}
{{- $url := .Values.agent.reportUrl -}}
{{- if or .Values.tls.enabled (not $url) (contains (printf ":%v/" .Values.service.httpsPort) $url) -}}
{{- include "mezzo.tls.hasCa" . -}}
{{- end -}}
{{- end -}}

{{/*
The CA certificate alone: a Pod that only calls the operator must not get its key.
A volume that names its `items` makes the Pod wait until the operator has written them.
*/}}
{{- define "mezzo.tls.caVolume" -}}
- name: ca
  {{- if .Values.tls.enabled }}
  secret:
    secretName: {{ include "mezzo.tls.secret" . }}
    items:
      - {key: {{ .Values.tls.caKey }}, path: ca.crt}
  {{- else }}
  configMap:
    name: {{ include "mezzo.fullname" . }}-ca
    items:
      - {key: ca.crt, path: ca.crt}
  {{- end }}
{{- end -}}

{{/* How a monitor scrapes; takes `root`, and `server`, the name in the certificate without the namespace. */}}
{{- define "mezzo.scrapeAccess" -}}
{{- $name := include "mezzo.fullname" .root -}}
scheme: https
tlsConfig:
  serverName: {{ .server }}.{{ .root.Release.Namespace }}
  ca:
    configMap: {name: {{ $name }}-ca, key: ca.crt}
authorization:
  credentials: {name: {{ $name }}-metrics-token, key: token}
{{- end -}}

{{/* Environment that every process of the release needs to reach the API server. */}}
{{- define "mezzo.apiServerEnv" -}}
{{- with .Values.apiServer.host -}}
- name: KUBERNETES_SERVICE_HOST
  value: {{ . | quote }}
{{- end }}
{{- with .Values.apiServer.port }}
- name: KUBERNETES_SERVICE_PORT
  value: {{ . | toString | quote }}
{{- end }}
{{- end -}}

{{- define "mezzo.podSecurityContext" -}}
{{- $context := .Values.podSecurityContext -}}
{{- if .Values.openshift.enabled }}{{ $context = omit $context "runAsUser" "runAsGroup" "fsGroup" }}{{ end -}}
{{- toYaml $context -}}
{{- end -}}

{{/* Takes the user's node selector. The image runs only on Linux. */}}
{{- define "mezzo.nodeSelector" -}}
{{- toYaml (merge (dict) (default dict .) (dict "kubernetes.io/os" "linux")) -}}
{{- end -}}

{{/* A NetworkPolicy sees the port of the DNS server's Pod, which is 5353 on OpenShift. */}}
{{- define "mezzo.dnsPorts" -}}
[{port: 53, protocol: UDP}, {port: 53, protocol: TCP}
{{- if .Values.openshift.enabled }}, {port: 5353, protocol: UDP}, {port: 5353, protocol: TCP}{{ end }}]
{{- end -}}

{{/*
A file of rules or a dashboard; takes `root` and `path`. OpenShift's Prometheus ignores honorLabels, and so renames the labels
`namespace` and `job` of Mezzo's series to `exported_…`. The patterns find them in alert texts, groupings, matchers, variables and legends.
*/}}
{{- define "mezzo.monitoringFile" -}}
{{- $text := .root.Files.Get .path -}}
{{- if .root.Values.openshift.enabled -}}
{{- range $label := list "namespace" "job" -}}
{{- range list `(\$labels\.)%s(\b)` `(\b(?:by|on) \((?:\w+, )*)%s([,)])` `([{ ])%s(=~)` `(label_values\(.*, )%s(\))` `(\{\{)%s(\}\})` -}}
{{- $text = regexReplaceAll (printf . $label) $text (printf "${1}exported_%s${2}" $label) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- $text -}}
{{- end -}}

{{/* Jobs are deleted only on request: by deleting their CRDs, or by uninstall.tasks. */}}
{{- define "mezzo.uninstall.tasks" -}}
{{- default (ternary "stop" "keep" (and .Values.crds.enabled (not .Values.crds.keep))) .Values.uninstall.tasks -}}
{{- end -}}

{{/* Runs before the deletion of the release only if it must: a pre-delete hook that cannot start blocks the whole uninstall. */}}
{{- define "mezzo.uninstall.hook" -}}
{{- $crdsGo := and .Values.crds.enabled (not .Values.crds.keep) -}}
{{- ternary "pre-delete" "post-delete" (or $crdsGo (eq (include "mezzo.uninstall.tasks" .) "stop")) -}}
{{- end -}}

{{- define "mezzo.pullSecrets" -}}
{{- with .Values.imagePullSecrets -}}
imagePullSecrets:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end -}}

{{/* The API version of MutatingAdmissionPolicy, or empty. It is served from 1.36, and from 1.34 if its beta is turned on. */}}
{{- define "mezzo.mutatingPolicyVersion" -}}
{{- $group := "admissionregistration.k8s.io" -}}
{{- if .Capabilities.APIVersions.Has (printf "%s/v1/MutatingAdmissionPolicy" $group) -}}
{{ $group }}/v1
{{- else if .Capabilities.APIVersions.Has (printf "%s/v1beta1/MutatingAdmissionPolicy" $group) -}}
{{ $group }}/v1beta1
{{- end -}}
{{- end -}}

{{/* Not empty if the operator may create the namespaces of stages. */}}
{{- define "mezzo.stages.createsNamespaces" -}}
{{- if and .Values.stages.createNamespaces .Values.admissionPolicy.enabled (empty .Values.operator.watchNamespaces) -}}true{{- end -}}
{{- end -}}
