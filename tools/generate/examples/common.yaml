apiVersion: mezzo.dev/v1alpha1
kind: ServiceJob
metadata: {name: cache}
spec:
  role: shop
  instances: 3
  template: {image: registry.example.com/cache:1.4, resources: {cpus: 1, mem: 1Gi}}
  constraints: [{attribute: topology.kubernetes.io/zone, operator: MaxPerValue, limit: 1}]
  notify: [{name: team, secretName: slack-webhook, format: Slack}]
