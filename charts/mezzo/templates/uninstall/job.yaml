{{- if .Values.uninstall.enabled }}
{{- $name := printf "%s-uninstall" (include "mezzo.fullname" .) -}}
{{- $cluster := printf "%s-uninstall" (include "mezzo.clusterName" .) -}}
{{- $labels := include "mezzo.labels" (dict "root" . "component" "uninstall") -}}
{{- $deadline := add (int .Values.uninstall.stopTimeoutSeconds) 180 -}}
{{- $tasks := include "mezzo.uninstall.tasks" . -}}
{{- $hook := include "mezzo.uninstall.hook" . -}}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- $labels | nindent 4 }}
  annotations:
    helm.sh/hook: {{ $hook }}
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
    helm.sh/hook: {{ $hook }}
    helm.sh/hook-weight: "-1"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
rules:
  - apiGroups: [mezzo.dev]
    resources: ["*"]
    verbs: [get, list, patch, delete]
  - apiGroups: [""]
    resources: [pods]
    verbs: [get, list, patch, delete]
  # To stop gating new Pods, and to let the gated ones through.
  - apiGroups: [admissionregistration.k8s.io]
    resources: [mutatingadmissionpolicybindings, mutatingwebhookconfigurations]
    resourceNames: [{{ include "mezzo.clusterName" . }}-gate, {{ include "mezzo.clusterName" . }}-borrow]
    verbs: [delete]
  - apiGroups: [mezzo.dev]
    resources: [podsets]
    verbs: [admit]
  - apiGroups: [""]
    resources: [pods/status]
    verbs: [patch]
  - apiGroups: [events.k8s.io]
    resources: [events]
    verbs: [create]
  - apiGroups: [""]
    resources: [nodes]
    verbs: [list]
  - apiGroups: [""]
    resources: [nodes/status]
    verbs: [patch]
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [list]
  # To tell the Lease of another release from a tenant's.
  - apiGroups: [flowcontrol.apiserver.k8s.io]
    resources: [flowschemas]
    verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $cluster }}
  labels:
    {{- $labels | nindent 4 }}
  annotations:
    helm.sh/hook: {{ $hook }}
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
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- $labels | nindent 4 }}
  annotations:
    helm.sh/hook: {{ $hook }}
    helm.sh/hook-weight: "-1"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
rules:
  - apiGroups: [apps]
    resources: [deployments, deployments/scale]
    resourceNames: [{{ include "mezzo.fullname" . }}-operator]
    verbs: [get, patch]
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [delete]
  - apiGroups: [batch]
    resources: [jobs]
    resourceNames: [{{ $name }}]
    verbs: [patch]
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: {{ include "mezzo.guests.sizingMaps" . }}
    verbs: [delete]
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [mezzo-past-use, mezzo-checked]
    verbs: [delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- $labels | nindent 4 }}
  annotations:
    helm.sh/hook: {{ $hook }}
    helm.sh/hook-weight: "-1"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $name }}
subjects:
  - kind: ServiceAccount
    name: {{ $name }}
    namespace: {{ .Release.Namespace }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- $labels | nindent 4 }}
  annotations:
    helm.sh/hook: {{ $hook }}
    # A failed Job is kept for `kubectl logs`.
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  backoffLimit: 2
  # Time for the Pod to start; the program then raises it to MEZZO_UNINSTALL_JOB_SECONDS.
  activeDeadlineSeconds: {{ .Values.uninstall.startTimeoutSeconds }}
  template:
    metadata:
      labels:
        {{- $labels | nindent 8 }}
    spec:
      restartPolicy: Never
      serviceAccountName: {{ $name }}
      automountServiceAccountToken: true
      enableServiceLinks: false
      {{- with include "mezzo.pullSecrets" . }}
      {{- . | nindent 6 }}
      {{- end }}
      securityContext:
        {{- include "mezzo.podSecurityContext" . | nindent 8 }}
      nodeSelector:
        {{- include "mezzo.nodeSelector" .Values.operator.nodeSelector | nindent 8 }}
      {{- with .Values.operator.tolerations }}
      tolerations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      containers:
        - name: uninstall
          image: {{ include "mezzo.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command: [node, /app/operator.mjs, uninstall]
          args:
            - --namespace
            - {{ .Release.Namespace }}
            - --deployment
            - {{ include "mezzo.fullname" . }}-operator
            - --tasks
            - {{ $tasks }}
            - --stop-timeout-seconds
            - {{ .Values.uninstall.stopTimeoutSeconds | int | quote }}
            {{- with .Values.operator.watchNamespaces }}
            - --task-namespaces
            - {{ join "," . }}
            {{- end }}
          env:
            - name: LOG_LEVEL
              value: {{ .Values.operator.logLevel }}
            - name: MEZZO_UNINSTALL_JOB
              value: {{ $name }}
            - name: MEZZO_UNINSTALL_JOB_SECONDS
              value: {{ $deadline | quote }}
            - name: MEZZO_UNINSTALL_GATE
              value: {{ include "mezzo.clusterName" . }}-gate,{{ include "mezzo.clusterName" . }}-borrow
            - name: MEZZO_OPERATOR_PODS
              value: {{ include "mezzo.selectorLabels" (dict "root" . "component" "operator") | replace ": " "=" | replace "\n" "," }}
            {{- with include "mezzo.apiServerEnv" . }}
            {{- . | nindent 12 }}
            {{- end }}
          resources:
            # It must fit on a full node: the operator that would make room, and the PriorityClass, may be gone.
            requests: {cpu: "0", memory: "0"}
            limits: {memory: 256Mi}
          securityContext:
            {{- toYaml .Values.containerSecurityContext | nindent 12 }}
{{- end }}
