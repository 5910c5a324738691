{{- $former := include "mezzo.former" . | fromYaml -}}
{{- if and $former.isReady (semverCompare "0.5.x" ($former.version | default "0.0.0")) (ne $former.image (include "mezzo.image" .)) }}
# On a full cluster, a single operator of 0.5.0 stops for its successor before that has run, and its leader gives the room of a
# broken successor to waiting tasks. So the new image runs on an operator's node first, and Helm changes nothing if it cannot.
# The Pod requests nothing, so it needs no room.
apiVersion: v1
kind: Pod
metadata:
  name: {{ include "mezzo.fullname" . }}-try-image
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "mezzo.labels" (dict "root" . "component" "try-image") | nindent 4 }}
  annotations:
    helm.sh/hook: pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    sidecar.istio.io/inject: "false"
    linkerd.io/inject: disabled
  # If the hook fails, the Pod stays for its events, but no longer than the installation.
  ownerReferences:
    - {apiVersion: apps/v1, kind: Deployment, name: {{ include "mezzo.fullname" . }}-operator, uid: {{ $former.uid }}}
spec:
  restartPolicy: Never
  activeDeadlineSeconds: 240
  automountServiceAccountToken: false
  enableServiceLinks: false
  # The account of the running operator exists already, and may have pull secrets.
  serviceAccountName: {{ $former.account }}
  {{- with include "mezzo.pullSecrets" . }}
  {{- . | nindent 2 }}
  {{- end }}
  securityContext:
    {{- include "mezzo.podSecurityContext" . | nindent 4 }}
  {{- with .Values.operator.tolerations }}
  tolerations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  affinity:
    podAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        - topologyKey: kubernetes.io/hostname
          labelSelector:
            matchLabels:
              {{- include "mezzo.selectorLabels" (dict "root" . "component" "operator") | nindent 14 }}
  containers:
    - name: try-image
      image: {{ include "mezzo.image" . }}
      imagePullPolicy: {{ .Values.image.pullPolicy }}
      command: [node, /app/operator.mjs, --version]
      terminationMessagePolicy: FallbackToLogsOnError
      resources:
        requests: {cpu: "0", memory: "0"}
        limits: {memory: 256Mi}
      securityContext:
        {{- include "mezzo.containerSecurityContext" . | nindent 8 }}
{{- end }}
