# expect: must have either url or secretName
apiVersion: mezzo.dev/v1alpha1
kind: Role
metadata: {name: eng}
spec:
  path: eng
  notify: [{name: chat}]
