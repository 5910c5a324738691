# A role for Spark and Flink, and the account with which their schedulers subscribe.
apiVersion: mezzo.dev/v1alpha1
kind: Role
metadata: {name: data}
spec: {path: data, weight: 2, namespaces: [data]}
---
# The schedulers' own Pods count for the role too, so they also start on a full cluster.
apiVersion: v1
kind: Namespace
metadata:
  name: data
  annotations: {mezzo.dev/role: data}
  labels: {mezzo.dev/admit: "true"}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: scheduler, namespace: data}
---
# The account may be offered the role's resources, and may create Pods in its namespace.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: data-offers}
rules: [{apiGroups: [mezzo.dev], resources: [roles], resourceNames: [data], verbs: [offer]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: data-offers}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: data-offers}
subjects: [{kind: ServiceAccount, name: scheduler, namespace: data}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: create-pods, namespace: data}
rules: [{apiGroups: [""], resources: [pods], verbs: [create]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: create-pods, namespace: data}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: create-pods}
subjects: [{kind: ServiceAccount, name: scheduler, namespace: data}]
