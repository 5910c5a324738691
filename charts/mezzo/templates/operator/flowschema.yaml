{{- if .Capabilities.APIVersions.Has "flowcontrol.apiserver.k8s.io/v1" }}
# Calls to the lease must not queue behind others, such as the operator's own thousands of Pod writes: a leader that does not renew
# in time loses its lease. The API server has such a flow for its own controllers (system-leader-election).
# Mezzo also knows a release by this object: its first subject names the namespace.
apiVersion: flowcontrol.apiserver.k8s.io/v1
kind: FlowSchema
metadata:
  name: {{ include "mezzo.clusterName" . }}-leader-election
  labels:
    {{- include "mezzo.labels" (dict "root" . "component" "operator") | nindent 4 }}
  annotations:
    {{- include "mezzo.contents" . | nindent 4 }}
spec:
  priorityLevelConfiguration:
    name: leader-election
  # Precedes the schemas for all service accounts (9000), follows those of the control plane (100).
  matchingPrecedence: 200
  distinguisherMethod: {type: ByUser}
  rules:
    - subjects:
        - kind: ServiceAccount
          serviceAccount:
            name: {{ include "mezzo.operator.serviceAccount" . }}
            namespace: {{ .Release.Namespace }}
      resourceRules:
        - apiGroups: [coordination.k8s.io]
          resources: [leases]
          verbs: [get, create, update]
          namespaces: [{{ .Release.Namespace }}]
        # Before it takes the lease, it looks for that of another Mezzo.
        - apiGroups: [coordination.k8s.io]
          resources: [leases]
          verbs: [list]
          clusterScope: true
{{- end }}
