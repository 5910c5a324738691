# An account that may run `mezzo what-if` for Roles, Quotas and other policy, and can change nothing.
# With the chart value guests.gangsOf, add the kinds that it names. The command says what is missing.
apiVersion: v1
kind: ServiceAccount
metadata: {name: what-if, namespace: mezzo-system}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: mezzo-what-if}
rules:
  - apiGroups: ['']
    resources: [namespaces, nodes, pods, persistentvolumes, persistentvolumeclaims, resourcequotas]
    verbs: [list]
  - apiGroups: [mezzo.dev, apps, batch, autoscaling, policy, scheduling.k8s.io, storage.k8s.io, resource.k8s.io]
    resources: ['*']
    verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: mezzo-what-if}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: mezzo-what-if}
subjects: [{kind: ServiceAccount, name: what-if, namespace: mezzo-system}]
---
# The operator's settings, and what it has saved for its next leader.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: what-if, namespace: mezzo-system}
rules:
  - {apiGroups: [coordination.k8s.io], resources: [leases], resourceNames: [mezzo-operator], verbs: [get]}
  - {apiGroups: [''], resources: [pods], verbs: [get]}
  - {apiGroups: [''], resources: [configmaps], resourceNames: [mezzo-checked, mezzo-past-use], verbs: [list]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: what-if, namespace: mezzo-system}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: what-if}
subjects: [{kind: ServiceAccount, name: what-if, namespace: mezzo-system}]
