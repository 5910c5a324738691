apiVersion: mezzo.dev/v1alpha1
kind: Role
metadata: {name: shop}
spec:
  path: shop
  weight: 2
  namespaces: [shop]
  tiers: [production, preemptible]
