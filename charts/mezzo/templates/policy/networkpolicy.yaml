{{- if .Values.networkPolicy.enabled }}
{{- $isStored := include "mezzo.journal.isStored" . }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "mezzo.fullname" . }}-operator
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "mezzo.labels" (dict "root" . "component" "operator") | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "mezzo.selectorLabels" (dict "root" . "component" "operator") | nindent 6 }}
  policyTypes: [Ingress, Egress]
  ingress:
    - ports: [{port: http}, {port: https}]
      from:
        {{- if .Values.networkPolicy.apiClients }}
        - podSelector:
            matchLabels:
              {{- include "mezzo.selectorLabels" (dict "root" . "component" "agent") | nindent 14 }}
        - podSelector:
            matchLabels:
              {{- include "mezzo.selectorLabels" (dict "root" . "component" "test") | nindent 14 }}
        {{- if .Values.console.enabled }}
        - podSelector:
            matchLabels:
              {{- include "mezzo.selectorLabels" (dict "root" . "component" "console") | nindent 14 }}
        {{- end }}
        {{- toYaml .Values.networkPolicy.apiClients | nindent 8 }}
        {{- else }}
        - namespaceSelector: {}
        {{- end }}
    - ports: [{port: metrics}, {port: https-metrics}]
      from:
        {{- if .Values.networkPolicy.scrapers }}
        {{- toYaml .Values.networkPolicy.scrapers | nindent 8 }}
        {{- else }}
        - namespaceSelector: {}
        {{- end }}
    {{- if include "mezzo.hasWebhook" . }}
    # No selector can name the API server. The webhook stores nothing.
    - ports: [{port: webhook}]
    {{- end }}
  egress:
    - ports: {{ include "mezzo.dnsPorts" $ }}
    - ports:
        {{- range .Values.networkPolicy.apiServerPorts }}
        - port: {{ . }}
        {{- end }}
        {{- if .Values.journal.secret }}
        - port: {{ .Values.journal.port }}
        {{- end }}
        {{- range concat (.Values.operator.updateWebhooks | default list) (.Values.operator.noticeWebhooks | default list) }}
        {{- $url := urlParse . }}
        - port: {{ regexFind ":[0-9]+$" $url.host | trimPrefix ":" | default (eq $url.scheme "http" | ternary "80" "443") }}
        {{- end }}
        {{- range .Values.operator.extraEnv }}
        {{- if and (has (upper .name) (list "HTTPS_PROXY" "HTTP_PROXY")) .value }}
        {{- $usual := hasPrefix "socks5" .value | ternary "1080" (hasPrefix "https:" .value | ternary "443" "80") }}
        - port: {{ regexFind ":[0-9]+/?$" .value | trimAll ":/" | default $usual }}
        {{- end }}
        {{- end }}
    {{- if $isStored }}
    - to:
        - podSelector:
            matchLabels:
              {{- include "mezzo.selectorLabels" (dict "root" . "component" "journal") | nindent 14 }}
      ports: [{port: 8080}, {port: 8443}]
    {{- end }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "mezzo.fullname" . }}-agent
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "mezzo.labels" (dict "root" . "component" "agent") | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "mezzo.selectorLabels" (dict "root" . "component" "agent") | nindent 6 }}
  policyTypes: [Ingress, Egress]
  ingress:
    # Metrics, and the usage reports they are computed from.
    - ports: [{port: http}, {port: https-metrics}]
      from:
        {{- if .Values.networkPolicy.scrapers }}
        {{- toYaml .Values.networkPolicy.scrapers | nindent 8 }}
        {{- else }}
        - namespaceSelector: {}
        {{- end }}
    {{- if .Values.agent.executorApi.enabled }}
    # Executors run in the namespaces of their frameworks, whatever those are.
    - ports: [{port: executors}]
      from:
        - namespaceSelector: {}
    {{- end }}
    {{- if .Values.agent.mesosApi.enabled }}
    - ports: [{port: mesos}]
      from:
        {{- if .Values.networkPolicy.apiClients }}
        {{- toYaml .Values.networkPolicy.apiClients | nindent 8 }}
        {{- else }}
        - namespaceSelector: {}
        {{- end }}
    {{- end }}
  egress:
    - ports: {{ include "mezzo.dnsPorts" $ }}
    - ports:
        {{- range .Values.networkPolicy.apiServerPorts }}
        - port: {{ . }}
        {{- end }}
    - to:
        - podSelector:
            matchLabels:
              {{- include "mezzo.selectorLabels" (dict "root" . "component" "operator") | nindent 14 }}
      ports: [{port: 8080}, {port: {{ include "mezzo.httpsPodPort" . }}}]
{{- if $isStored }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "mezzo.journal.name" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "mezzo.labels" (dict "root" . "component" "journal") | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "mezzo.selectorLabels" (dict "root" . "component" "journal") | nindent 6 }}
  policyTypes: [Ingress, Egress]
  ingress:
    - ports: [{port: http}, {port: https}]
      from:
        - podSelector:
            matchLabels:
              {{- include "mezzo.selectorLabels" (dict "root" . "component" "operator") | nindent 14 }}
  egress:
    - ports: {{ include "mezzo.dnsPorts" $ }}
    - ports:
        {{- range .Values.networkPolicy.apiServerPorts }}
        - port: {{ . }}
        {{- end }}
        # A PostgreSQL into which `journal copy` moves the journal.
        - port: {{ .Values.journal.port }}
{{- end }}
{{- if .Values.console.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "mezzo.fullname" . }}-console
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "mezzo.labels" (dict "root" . "component" "console") | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "mezzo.selectorLabels" (dict "root" . "component" "console") | nindent 6 }}
  policyTypes: [Ingress, Egress]
  ingress:
    # Browsers, from any address.
    - ports: [{port: http}]
  egress:
    - ports: {{ include "mezzo.dnsPorts" $ }}
    - ports:
        {{- range .Values.networkPolicy.apiServerPorts }}
        - port: {{ . }}
        {{- end }}
        {{- with .Values.console.prometheusUrl }}
        {{- $url := urlParse . }}
        - port: {{ regexFind ":[0-9]+$" $url.host | trimPrefix ":" | default (eq $url.scheme "http" | ternary "80" "443") }}
        {{- end }}
    - to:
        - podSelector:
            matchLabels:
              {{- include "mezzo.selectorLabels" (dict "root" . "component" "operator") | nindent 14 }}
      ports: [{port: 8080}, {port: {{ include "mezzo.httpsPodPort" . }}}]
{{- end }}
{{- if include "mezzo.watchdog.serviceAccount" . }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "mezzo.fullname" . }}-watchdog
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "mezzo.labels" (dict "root" . "component" "watchdog") | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "mezzo.selectorLabels" (dict "root" . "component" "watchdog") | nindent 6 }}
  policyTypes: [Ingress, Egress]
  egress:
    - ports: {{ include "mezzo.dnsPorts" $ }}
    - ports:
        {{- range .Values.networkPolicy.apiServerPorts }}
        - port: {{ . }}
        {{- end }}
{{- end }}
{{- end }}
