apiVersion: mezzo.dev/v1alpha1
kind: Stage
metadata:
  name: stage-ann
spec:
  base: shared
  owner: ann@example.com
  role: dev/ann
  defaultRole: dev
  expiresAt: "2030-01-01T12:00:00+01:00"
  parameters: {CURRENCY: CHF, app.yaml: "a: 1"}
  overrides: [cart]
