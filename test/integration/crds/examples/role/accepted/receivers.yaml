apiVersion: mezzo.dev/v1alpha1
kind: Role
metadata: {name: eng}
spec:
  path: eng
  notify: [{name: chat, secretName: chat, format: Slack, events: [LongWait], longWaitSeconds: 60}, {name: own, url: "https://hooks.example.com/eng"}]
