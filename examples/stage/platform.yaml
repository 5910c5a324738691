# The platform team's part: the shared stage, the roles that pay, and the permissions of the group `developers`.
apiVersion: v1
kind: Namespace
metadata: {name: shared}
---
apiVersion: mezzo.dev/v1alpha1
kind: Role
metadata: {name: staging}
spec: {path: staging, namespaces: [shared]}
---
apiVersion: mezzo.dev/v1alpha1
kind: Role
metadata: {name: sandbox}
spec: {path: sandbox, namespaces: [stage-*], tiers: [preemptible]}
---
apiVersion: mezzo.dev/v1alpha1
kind: Quota
metadata: {name: sandbox}
spec: {role: sandbox, limits: {cpus: 1, mem: 512Mi}}
---
apiVersion: mezzo.dev/v1alpha1
kind: Stage
metadata: {name: shared}
spec:
  role: staging
  defaultRole: sandbox
  parameters: {CURRENCY: euros}
---
# Developers may create stages,
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: developers-create-stages}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: mezzo-system-mezzo-stage-creator}
subjects: [{apiGroup: rbac.authorization.k8s.io, kind: Group, name: developers}]
---
# read the shared stage, except its Secrets,
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: developers-view, namespace: shared}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: view}
subjects: [{apiGroup: rbac.authorization.k8s.io, kind: Group, name: developers}]
---
# and charge their stages to the role sandbox.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: use-sandbox}
rules: [{apiGroups: [mezzo.dev], resources: [roles], resourceNames: [sandbox], verbs: [use]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: developers-use-sandbox}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: use-sandbox}
subjects: [{apiGroup: rbac.authorization.k8s.io, kind: Group, name: developers}]
