# Two teams share the nodes 3 to 1. Buildbot's Pods have no labels, so the namespace gives them their role.
apiVersion: mezzo.dev/v1alpha1
kind: Role
metadata: {name: ci-product}
spec: {path: ci/product, weight: 3}
---
apiVersion: mezzo.dev/v1alpha1
kind: Role
metadata: {name: ci-tools}
spec: {path: ci/tools, weight: 1}
---
apiVersion: v1
kind: Namespace
metadata:
  name: ci-product
  annotations: {mezzo.dev/role: ci/product}
  labels: {mezzo.dev/admit: "true"}
---
apiVersion: v1
kind: Namespace
metadata:
  name: ci-tools
  annotations: {mezzo.dev/role: ci/tools}
  labels: {mezzo.dev/admit: "true"}
