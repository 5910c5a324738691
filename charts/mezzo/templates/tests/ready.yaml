{{- if .Values.helmTest.enabled }}
{{- $name := printf "%s-test" (include "mezzo.fullname" .) -}}
{{- $cluster := printf "%s-test" (include "mezzo.clusterName" .) -}}
{{- $labels := include "mezzo.labels" (dict "root" . "component" "test") -}}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- $labels | nindent 4 }}
  annotations:
    helm.sh/hook: test
    helm.sh/hook-weight: "-1"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
automountServiceAccountToken: false
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $cluster }}
  labels:
    {{- $labels | nindent 4 }}
  annotations:
    helm.sh/hook: test
    helm.sh/hook-weight: "-1"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
rules:
  - apiGroups: [mezzo.dev]
    resources: ["*"]
    verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $cluster }}
  labels:
    {{- $labels | nindent 4 }}
  annotations:
    helm.sh/hook: test
    helm.sh/hook-weight: "-1"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ $cluster }}
subjects:
  - kind: ServiceAccount
    name: {{ $name }}
    namespace: {{ .Release.Namespace }}
---
apiVersion: v1
kind: Pod
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- $labels | nindent 4 }}
  annotations:
    helm.sh/hook: test
    # A failed Pod is kept for `kubectl logs`.
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  restartPolicy: Never
  activeDeadlineSeconds: 120
  serviceAccountName: {{ $name }}
  automountServiceAccountToken: true
  enableServiceLinks: false
  priorityClassName: {{ include "mezzo.ownClass" . }}
  {{- with include "mezzo.pullSecrets" . }}
  {{- . | nindent 2 }}
  {{- end }}
  securityContext:
    {{- include "mezzo.podSecurityContext" . | nindent 4 }}
  nodeSelector:
    {{- include "mezzo.nodeSelector" .Values.operator.nodeSelector | nindent 4 }}
  {{- with .Values.operator.tolerations }}
  tolerations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  containers:
    - name: test
      image: {{ include "mezzo.image" . }}
      imagePullPolicy: {{ .Values.image.pullPolicy }}
      command: [node, --input-type=module, --eval]
      args:
        - |
          {{- .Files.Get "files/helm-test.mjs" | nindent 10 }}
      env:
        {{- with .Values.helmTest.extraEnv }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
        - name: OPERATOR_URL
          value: {{ default (include "mezzo.url" .) .Values.helmTest.operatorUrl | quote }}
        - name: NODE_EXTRA_CA_CERTS
          value: /var/run/secrets/kubernetes.io/serviceaccount/ca.crt
        {{- if include "mezzo.tls.hasCa" . }}
        - name: OPERATOR_CA_FILE
          value: /etc/mezzo/ca/ca.crt
        {{- end }}
        {{- with include "mezzo.apiServerEnv" . }}
        {{- . | nindent 8 }}
        {{- end }}
      resources:
        requests: {cpu: 10m, memory: 64Mi}
        limits: {memory: 256Mi}
      securityContext:
        {{- toYaml .Values.containerSecurityContext | nindent 8 }}
      {{- if include "mezzo.tls.hasCa" . }}
      volumeMounts:
        - name: ca
          mountPath: /etc/mezzo/ca
          readOnly: true
  volumes:
    {{- include "mezzo.tls.caVolume" . | nindent 4 }}
      {{- end }}
{{- end }}
