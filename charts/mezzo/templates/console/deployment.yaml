{{- if .Values.console.enabled }}
{{- $scheme := empty .Values.console.tlsSecretName | ternary "HTTP" "HTTPS" }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "mezzo.fullname" . }}-console
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "mezzo.labels" (dict "root" . "component" "console") | nindent 4 }}
spec:
  # Sessions and the history of the charts are in its memory, so there is one replica.
  replicas: 1
  revisionHistoryLimit: 5
  selector:
    matchLabels:
      {{- include "mezzo.selectorLabels" (dict "root" . "component" "console") | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "mezzo.labels" (dict "root" . "component" "console" "more" .Values.console.podLabels) | nindent 8 }}
      {{- with .Values.console.podAnnotations }}
      annotations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      serviceAccountName: {{ include "mezzo.fullname" . }}-console
      # Mounted for the CA certificate of the API server. The account has no permissions there.
      automountServiceAccountToken: true
      enableServiceLinks: false
      {{- with .Values.console.runtimeClassName }}
      runtimeClassName: {{ . }}
      {{- end }}
      priorityClassName: {{ .Values.console.priorityClassName | default (include "mezzo.lowerOwnClass" $) }}
      {{- with include "mezzo.pullSecrets" . }}
      {{- . | nindent 6 }}
      {{- end }}
      securityContext:
        {{- include "mezzo.podSecurityContext" . | nindent 8 }}
      nodeSelector:
        {{- include "mezzo.nodeSelector" .Values.console.nodeSelector | nindent 8 }}
      {{- with .Values.console.tolerations }}
      tolerations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.console.affinity }}
      affinity:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      containers:
        - name: console
          image: {{ include "mezzo.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          # Collects garbage earlier: with 50 viewers the process would take a third more memory.
          command: [node, --max-semi-space-size=4, --heap-growing-percent=30, /app/console.mjs]
          args:
            - --operator-url
            - {{ include "mezzo.url" . | quote }}
            - --operator-token-file
            - /var/run/secrets/mezzo/token
            {{- if include "mezzo.tls.hasCa" . }}
            - --operator-ca-file
            - /etc/mezzo/ca/ca.crt
            {{- end }}
            - --http-host
            - 0.0.0.0
            - --http-port
            - "8090"
            - --cluster-name
            - {{ default .Release.Name .Values.console.clusterName | quote }}
            {{- if .Values.console.readOnly }}
            - --read-only
            {{- end }}
            {{- with .Values.console.prometheusUrl }}
            - --prometheus-url
            - {{ . | quote }}
            {{- end }}
            {{- if .Values.console.tlsSecretName }}
            - --tls-dir
            - /etc/mezzo/tls
            {{- end }}
            {{- range .Values.console.extraArgs }}
            - {{ . | quote }}
            {{- end }}
          env:
            - name: LOG_LEVEL
              value: {{ .Values.console.logLevel }}
            {{- with include "mezzo.apiServerEnv" . }}
            {{- . | nindent 12 }}
            {{- end }}
            {{- with .Values.console.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            - name: http
              containerPort: 8090
          livenessProbe:
            httpGet:
              path: /livez
              port: http
              scheme: {{ $scheme }}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet:
              path: /readyz
              port: http
              scheme: {{ $scheme }}
            periodSeconds: 5
            timeoutSeconds: 3
          resources:
            {{- toYaml .Values.console.resources | nindent 12 }}
          securityContext:
            {{- toYaml .Values.containerSecurityContext | nindent 12 }}
          volumeMounts:
            {{- with .Values.console.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
            - name: token
              mountPath: /var/run/secrets/mezzo
              readOnly: true
            {{- if include "mezzo.tls.hasCa" . }}
            - name: ca
              mountPath: /etc/mezzo/ca
              readOnly: true
            {{- end }}
            {{- if .Values.console.tlsSecretName }}
            - name: tls
              mountPath: /etc/mezzo/tls
              readOnly: true
            {{- end }}
      volumes:
        {{- with .Values.console.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
        # The operator accepts no token that is also valid for the API server.
        - name: token
          projected:
            sources:
              - serviceAccountToken:
                  path: token
                  audience: {{ .Values.operator.audience }}
                  expirationSeconds: 3600
        {{- if include "mezzo.tls.hasCa" . }}
        {{- include "mezzo.tls.caVolume" . | nindent 8 }}
        {{- end }}
        {{- with .Values.console.tlsSecretName }}
        - name: tls
          secret:
            secretName: {{ . }}
            defaultMode: 0440
        {{- end }}
{{- end }}
