# Spark and a service share the cluster 3 to 5. Spark never holds more than 2.5 CPUs: a driver and four executors.
apiVersion: mezzo.dev/v1alpha1
kind: Role
metadata: {name: company}
spec:
  path: company
  sharing: {reclaim: FairShare, afterSeconds: 0, minRunSeconds: 0} # the zeros keep a trial quick
---
apiVersion: mezzo.dev/v1alpha1
kind: Role
metadata: {name: analytics}
spec: {path: company/analytics, weight: 3}
---
apiVersion: mezzo.dev/v1alpha1
kind: Role
metadata: {name: storefront}
spec: {path: company/storefront, weight: 5}
---
apiVersion: mezzo.dev/v1alpha1
kind: Quota
metadata: {name: analytics}
spec:
  role: company/analytics
  limits: {cpus: 2500m}
---
apiVersion: v1
kind: Namespace
metadata:
  name: analytics
  annotations: {mezzo.dev/role: company/analytics}
  labels: {mezzo.dev/admit: "true"}
---
apiVersion: v1
kind: Namespace
metadata:
  name: storefront
  annotations: {mezzo.dev/role: company/storefront}
  labels: {mezzo.dev/admit: "true"}
