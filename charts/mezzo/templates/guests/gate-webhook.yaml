{{- if include "mezzo.hasWebhook" . }}
{{- $values := .Values.guests.webhook }}
{{- $name := printf "%s-webhook" (include "mezzo.fullname" .) }}
{{- $cluster := include "mezzo.clusterName" . }}
{{- $host := printf "%s.%s.svc" $name .Release.Namespace }}
{{- $labels := include "mezzo.labels" (dict "root" . "component" "gate") }}
{{- $match := include "mezzo.guests.match" . | fromYaml }}
{{- /* AKS would add terms to each namespaceSelector, with which the next server-side apply conflicts. */}}
{{- $annotations := dict "admissions.enforcer/disabled" "true" }}
{{- if $values.certManager }}
{{- $_ := set $annotations "cert-manager.io/inject-ca-from" (printf "%s/%s" .Release.Namespace $name) }}
{{- end }}
{{- $caBundle := "" }}
{{- if and $values.caBundle (or $values.certManager (not $values.secretName)) }}
{{- fail "guests.webhook.caBundle is only for your own certificate: set guests.webhook.secretName, and leave guests.webhook.certManager off" }}
{{- end }}
# The operator's other Service may be exposed outside the cluster.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- $labels | nindent 4 }}
spec:
  selector:
    {{- include "mezzo.selectorLabels" (dict "root" . "component" "operator") | nindent 4 }}
  ports:
    - {name: webhook, port: 443, targetPort: webhook, appProtocol: https}
{{- if $values.certManager }}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- $labels | nindent 4 }}
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- $labels | nindent 4 }}
spec:
  secretName: {{ include "mezzo.webhook.secret" . }}
  duration: 87600h
  privateKey: {algorithm: ECDSA, size: 256}
  commonName: {{ $name }}
  dnsNames: [{{ $host }}]
  issuerRef: {name: {{ $name }}}
{{- else if $values.secretName }}
{{- $caBundle = required "guests.webhook.secretName needs guests.webhook.caBundle: the CA certificate of that Secret, as PEM" $values.caBundle | b64enc }}
{{- else }}
{{- /* An upgrade keeps the certificate. `helm template` sees no cluster, and generates one each time. */}}
{{- $data := (lookup "v1" "Secret" .Release.Namespace $name | default dict).data | default dict }}
{{- if not (and (get $data "tls.crt") (get $data "tls.key")) }}
{{- $pair := genSelfSignedCertWithKey $name nil (list $host) 3650 (genPrivateKey "ecdsa") }}
{{- $data = dict "tls.crt" (b64enc $pair.Cert) "tls.key" (b64enc $pair.Key) }}
{{- end }}
{{- $caBundle = get $data "tls.crt" }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- $labels | nindent 4 }}
type: kubernetes.io/tls
data:
  {{- pick $data "tls.crt" "tls.key" | toYaml | nindent 2 }}
{{- end }}
{{- if eq (include "mezzo.guests.gate" .) "webhook" }}
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata:
  name: {{ $cluster }}-gate
  labels:
    {{- $labels | nindent 4 }}
  annotations:
    {{- toYaml $annotations | nindent 4 }}
{{- /* The API server repeats no call, and one fails if its connection ends with an operator. The conditions skip a Pod that has its gate. */}}
{{- $attempts := dict "gate.mezzo.dev" 10 }}
{{- if eq $match.failurePolicy "Ignore" }}
{{- $_ := set $attempts "retry.gate.mezzo.dev" 5 }}
{{- end }}
webhooks:
  {{- range $webhook, $seconds := $attempts }}
  - name: {{ $webhook }}
    admissionReviewVersions: [v1]
    sideEffects: None
    timeoutSeconds: {{ $seconds }}
    failurePolicy: {{ $match.failurePolicy }}
    reinvocationPolicy: IfNeeded
    clientConfig:
      service: {namespace: {{ $.Release.Namespace | quote }}, name: {{ $name }}, path: /gate}
      {{- with $caBundle }}
      caBundle: {{ . }}
      {{- end }}
    rules: {{ toJson $match.rules }}
    {{- toYaml $match.selectors | nindent 4 }}
    matchConditions:
      {{- toYaml $match.conditions | nindent 6 }}
  {{- end }}
  {{- $deadline := include "mezzo.guests.deadlineMatch" . | fromYaml }}
  # A Job keeps its extended deadline when its manifest is applied again. While no operator answers, that
  # update is refused: it can be repeated, and a Job that has failed cannot.
  - name: deadline.mezzo.dev
    admissionReviewVersions: [v1]
    sideEffects: None
    timeoutSeconds: 10
    failurePolicy: Fail
    clientConfig:
      service: {namespace: {{ .Release.Namespace | quote }}, name: {{ $name }}, path: /deadline}
      {{- with $caBundle }}
      caBundle: {{ . }}
      {{- end }}
    rules: {{ toJson $deadline.rules }}
    namespaceSelector: {{ toJson $deadline.namespaceSelector }}
    matchConditions:
      {{- toYaml $deadline.conditions | nindent 6 }}
  {{- range $webhook, $borrow := include "mezzo.borrow.matches" . | fromYaml }}
  # Moves the CPU requests of a revocable Pod to lent CPU. A guest that misses this waits at the gate, and is told why.
  - name: {{ $webhook }}.mezzo.dev
    admissionReviewVersions: [v1]
    sideEffects: None
    timeoutSeconds: 10
    failurePolicy: {{ $borrow.failurePolicy }}
    reinvocationPolicy: IfNeeded
    clientConfig:
      service: {namespace: {{ $.Release.Namespace | quote }}, name: {{ $name }}, path: {{ ternary "/borrow" "/borrow-limited" $.Values.agent.actuator.enabled }}}
      {{- with $caBundle }}
      caBundle: {{ . }}
      {{- end }}
    rules: {{ toJson $borrow.rules }}
    {{- toYaml $borrow.selectors | nindent 4 }}
    matchConditions:
      {{- toYaml $borrow.conditions | nindent 6 }}
  {{- end }}
---
{{- $resume := include "mezzo.resume.match" . | fromYaml }}
# The API server calls configurations in the order of their names. This one is first, so a Kueue that still runs has the last word.
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata:
  name: 0-{{ $cluster }}-resume
  labels:
    {{- $labels | nindent 4 }}
  annotations:
    {{- toYaml $annotations | nindent 4 }}
webhooks:
  # An object with a queue label that missed the webhook would never start. Kueue's webhook refuses it too. An object without the
  # label is not refused, because its namespace may have no queues at all. `mezzo doctor` lists it if it has missed the default queue.
  {{- range $webhook, $hasLabel := dict "resume.mezzo.dev" true "default-queue.mezzo.dev" false }}
  - name: {{ $webhook }}
    admissionReviewVersions: [v1]
    sideEffects: None
    timeoutSeconds: 10
    failurePolicy: {{ ternary "Fail" "Ignore" $hasLabel }}
    reinvocationPolicy: Never
    clientConfig:
      service: {namespace: {{ $.Release.Namespace | quote }}, name: {{ $name }}, path: /resume}
      {{- with $caBundle }}
      caBundle: {{ . }}
      {{- end }}
    rules: {{ toJson $resume.rules }}
    namespaceSelector: {{ toJson $resume.namespaceSelector }}
    objectSelector:
      matchExpressions:
        - {key: kueue.x-k8s.io/queue-name, operator: {{ ternary "Exists" "DoesNotExist" $hasLabel }}}
    matchConditions:
      {{- toYaml $resume.conditions | nindent 6 }}
  {{- end }}
{{- if .Values.admissionPolicy.enabled }}
---
# The API server ignores a failed webhook silently. A Pod that still meets the webhook's conditions after it has missed its gate.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $cluster }}-gate-missed
  labels:
    {{- $labels | nindent 4 }}
spec:
  failurePolicy: Ignore
  matchConstraints:
    resourceRules: {{ toJson $match.rules }}
    {{- toYaml $match.selectors | nindent 4 }}
  matchConditions:
    {{- toYaml $match.conditions | nindent 4 }}
  validations:
    - expression: "false"
      message: >-
        Mezzo's webhook did not gate this Pod, so it starts without waiting for its role's share or limit. Check that the operator in
        namespace {{ .Release.Namespace }} is ready, and that the API server reaches its port {{ .Values.guests.webhook.port }}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $cluster }}-gate-missed
  labels:
    {{- $labels | nindent 4 }}
spec:
  policyName: {{ $cluster }}-gate-missed
  validationActions: [Warn, Audit]
{{- end }}
{{- end }}
---
# Only the API server knows the fields of its Pods, and a policy cannot ask it. While no operator answers, the job is stored, and its
# condition FieldsDropped names the unknown fields.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata:
  name: {{ $cluster }}-templates
  labels:
    {{- $labels | nindent 4 }}
  annotations:
    {{- toYaml $annotations | nindent 4 }}
webhooks:
  - name: templates.mezzo.dev
    admissionReviewVersions: [v1]
    sideEffects: None
    timeoutSeconds: 5
    failurePolicy: Ignore
    clientConfig:
      service: {namespace: {{ .Release.Namespace | quote }}, name: {{ $name }}, path: /templates}
      {{- with $caBundle }}
      caBundle: {{ . }}
      {{- end }}
    rules:
      - apiGroups: [mezzo.dev]
        apiVersions: ["*"]
        operations: [CREATE, UPDATE]
        resources: [servicejobs, adhocjobs, cronjobs, frameworks]
    matchConditions:
      # The operator's runs of CronJobs never wait for the webhook.
      - name: not-the-operator
        expression: request.userInfo.username != 'system:serviceaccount:{{ .Release.Namespace }}:{{ include "mezzo.operator.serviceAccount" . }}'
      - name: changes-a-template
        expression: >-
          [[dyn(object), dyn(oldObject)].map(o, o == null ? [optional.none(), optional.none(), optional.none()] :
          [o.?spec.?podTemplate, o.?spec.?jobTemplate.?spec.?podTemplate, o.?spec.?templates])].all(both, both[0] != both[1])
{{- end }}
