# expect: is a credential of Slack
apiVersion: mezzo.dev/v1alpha1
kind: Role
metadata: {name: eng}
spec:
  path: eng
  notify: [{name: chat, url: "https://hooks.slack.com/services/T/B/x"}]
