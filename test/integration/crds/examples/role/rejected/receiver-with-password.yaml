# expect: without a user or password
apiVersion: mezzo.dev/v1alpha1
kind: Role
metadata: {name: eng}
spec:
  path: eng
  notify: [{name: own, url: "https://me:secret@hooks.example.com"}]
