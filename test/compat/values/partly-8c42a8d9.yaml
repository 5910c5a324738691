# Applied over partly-d61e1363.yaml: values of 8c42a8d9 that on.yaml or on-8c42a8d9.yaml would hide.
openshift: {enabled: true}
guests:
  gate: webhook
  webhook: {certManager: true}
  watchdog: {serviceAccountName: guests-watchdog-service-account-name}
stages:
  ownerRole: stages-owner-role
  namespaceLabels: {pod-security.kubernetes.io/enforce: restricted}
  clusterDomain: stages.cluster-domain
