suite: the gate of guests
release: {name: mezzo, namespace: mezzo-system}
capabilities: {majorVersion: 1, minorVersion: 31}
templates:
  - templates/guests/*.yaml
  - templates/rbac/watchdog.yaml
tests:
  - it: keeps the webhook's certificate over an upgrade
    template: templates/guests/gate-webhook.yaml
    kubernetesProvider:
      scheme:
        v1/Secret: {gvr: {version: v1, resource: secrets}, namespaced: true}
      objects:
        - {apiVersion: v1, kind: Secret, metadata: {name: mezzo-webhook, namespace: mezzo-system}, data: {tls.crt: Y3J0, tls.key: a2V5}}
    asserts:
      - {documentIndex: 1, equal: {path: data, value: {tls.crt: Y3J0, tls.key: a2V5}}}
      - {documentIndex: 2, equal: {path: 'webhooks[0].clientConfig.caBundle', value: Y3J0}}
  - it: leaves the certificate to cert-manager
    template: templates/guests/gate-webhook.yaml
    set: {guests.webhook.certManager: true}
    documentSelector: {path: kind, value: MutatingWebhookConfiguration, matchMany: true}
    asserts:
      - equal: {path: 'metadata.annotations["cert-manager.io/inject-ca-from"]', value: mezzo-system/mezzo-webhook}
      - notExists: {path: 'webhooks[0].clientConfig.caBundle'}
  - it: trusts the CA of the user's own certificate
    template: templates/guests/gate-webhook.yaml
    set: {guests.webhook: {secretName: own, caBundle: crt}}
    asserts:
      - {documentIndex: 1, equal: {path: 'webhooks[0].clientConfig.caBundle', value: Y3J0}}
  - it: refuses the user's own certificate without its CA
    template: templates/guests/gate-webhook.yaml
    set: {guests.webhook.secretName: own}
    asserts:
      - failedTemplate: {errorPattern: needs guests.webhook.caBundle}
  - it: has no webhook where the API server has the policy
    template: templates/guests/gate-webhook.yaml
    capabilities: {apiVersions: [admissionregistration.k8s.io/v1beta1/MutatingAdmissionPolicy]}
    asserts:
      - hasDocuments: {count: 0}
  - it: limits revocable Pods to what they borrow by default
    template: templates/guests/gate-webhook.yaml
    asserts:
      - {documentIndex: 2, equal: {path: 'webhooks[3].clientConfig.service.path', value: /borrow-limited}}
      - {documentIndex: 2, equal: {path: 'webhooks[4].clientConfig.service.path', value: /borrow-limited}}
  - it: lets revocable Pods burst with the actuator
    template: templates/guests/gate-webhook.yaml
    set: {agent.actuator.enabled: true}
    asserts:
      - {documentIndex: 2, equal: {path: 'webhooks[3].clientConfig.service.path', value: /borrow}}
  - it: moves no request without the node agent
    template: templates/guests/gate-webhook.yaml
    set: {agent: {enabled: false, actuator: {enabled: true}}}
    asserts:
      - {documentIndex: 2, lengthEqual: {path: webhooks, count: 3}}
  - it: installs nothing without a gate and a deadline
    set: {guests: {gate: none, releaseAfterSeconds: never}}
    asserts:
      - hasDocuments: {count: 0}
  - it: gives the watchdog its deadline and the operator's namespaces
    template: templates/guests/watchdog.yaml
    set: {guests.releaseAfterSeconds: 60, operator.watchNamespaces: [web, batch]}
    asserts:
      - equal:
          path: 'spec.template.spec.containers[0].env'
          value:
            - {name: MEZZO_UNGATE_AFTER_SECONDS, value: '60'}
            - {name: MEZZO_UNGATE_RELEASE_NAMESPACE, value: mezzo-system}
            - {name: MEZZO_UNGATE_NAMESPACES, value: 'web,batch'}
  - it: checks only podTemplates by a webhook beside the policy, if the certificate lasts
    template: templates/guests/gate-webhook.yaml
    capabilities: {apiVersions: [admissionregistration.k8s.io/v1beta1/MutatingAdmissionPolicy]}
    kubernetesProvider:
      scheme:
        v1/Namespace: {gvr: {version: v1, resource: namespaces}, namespaced: false}
        v1/Secret: {gvr: {version: v1, resource: secrets}, namespaced: true}
      objects:
        - {apiVersion: v1, kind: Namespace, metadata: {name: kube-system}}
    asserts:
      - hasDocuments: {count: 3}
      - {documentIndex: 2, isKind: {of: ValidatingWebhookConfiguration}}
