# Applied over on-d61e1363.yaml: the values that 8c42a8d9 added.
operator:
  runnerVolume: image
  noticeWebhooks: ["https://operator.notice-webhooks/"]
  fairnessExclude: [gpus]
  deviceResources: {operator.device-resources: gpus}
  sharing: {reclaim: FairShare, afterSeconds: 32, minRunSeconds: 302}
guests:
  gate: webhook
  releaseAfterSeconds: 303
  webhook: {port: 10251, secretName: guests-webhook-secret-name, caBundle: guests.webhook.caBundle}
  watchdog:
    resources: {requests: {cpu: 6m, memory: 65Mi}, limits: {memory: 259Mi}}
rbac:
  noticeSecrets: {operator-watch-namespaces: [rbac-notice-secrets]}
admissionPolicy: {meshImages: [admission-policy/mesh-images]}
placeholders: {enabled: true, maxPods: 1001, priority: -9}
