# expect: must be a time with its zone
apiVersion: mezzo.dev/v1alpha1
kind: Stage
metadata:
  name: shared
spec: {expiresAt: 3d}
