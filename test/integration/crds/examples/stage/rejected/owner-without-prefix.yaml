# expect: metadata.name must start with stage-
apiVersion: mezzo.dev/v1alpha1
kind: Stage
metadata:
  name: ann
spec: {owner: ann, role: dev}
