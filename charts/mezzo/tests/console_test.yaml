suite: the web console
release: {name: mezzo, namespace: mezzo-system}
templates:
  - templates/console/deployment.yaml
  - templates/console/service.yaml
  - templates/rbac/console.yaml
  - templates/policy/networkpolicy.yaml
tests:
  - it: is installed only when enabled
    templates: [templates/console/deployment.yaml, templates/console/service.yaml, templates/rbac/console.yaml]
    asserts:
      - hasDocuments: {count: 0}
  - it: has a Service
    template: templates/console/service.yaml
    set: {console.enabled: true}
    asserts:
      - equal: {path: spec.type, value: ClusterIP}
      - equal: {path: 'spec.ports[0]', value: {name: http, port: 8090, targetPort: http, appProtocol: http}}
  - it: has an account that may read the feed and nothing else
    template: templates/rbac/console.yaml
    set: {console.enabled: true}
    documentSelector: {path: kind, value: ClusterRole}
    asserts:
      - equal: {path: rules, value: [{nonResourceURLs: [/console/feed], verbs: [get]}]}
  - it: asks the operator with a token for its audience
    template: templates/console/deployment.yaml
    set: {console.enabled: true, operator.audience: schedulers}
    asserts:
      - contains: {path: 'spec.template.spec.containers[0].args', content: 'https://mezzo.mezzo-system:8443'}
      - equal:
          path: 'spec.template.spec.volumes[0].projected.sources[0].serviceAccountToken.audience'
          value: schedulers
      - notContains: {path: 'spec.template.spec.containers[0].args', content: --read-only}
  - it: serves TLS, and trusts the operator's authority
    template: templates/console/deployment.yaml
    set: {console.enabled: true, console.tlsSecretName: pages, tls.enabled: true, tls.secretName: api}
    asserts:
      - contains: {path: 'spec.template.spec.containers[0].args', content: 'https://mezzo.mezzo-system:8080'}
      - contains: {path: 'spec.template.spec.containers[0].args', content: --operator-ca-file}
      - equal: {path: 'spec.template.spec.containers[0].readinessProbe.httpGet.scheme', value: HTTPS}
  - it: reads its long charts from a Prometheus
    template: templates/console/deployment.yaml
    set: {console.enabled: true, console.prometheusUrl: 'http://prometheus.monitoring:9090'}
    asserts:
      - contains: {path: 'spec.template.spec.containers[0].args', content: --prometheus-url}
      - contains: {path: 'spec.template.spec.containers[0].args', content: 'http://prometheus.monitoring:9090'}
  - it: may reach that Prometheus
    template: templates/policy/networkpolicy.yaml
    set:
      console.enabled: true
      console.prometheusUrl: http://prometheus.monitoring:9090
      networkPolicy.enabled: true
    documentSelector: {path: metadata.name, value: mezzo-console}
    asserts:
      - contains: {path: 'spec.egress[1].ports', content: {port: 9090}}
  - it: may reach the operator where only some may
    template: templates/policy/networkpolicy.yaml
    set:
      console.enabled: true
      networkPolicy.enabled: true
      networkPolicy.apiClients: [{namespaceSelector: {matchLabels: {frameworks: 'yes'}}}]
    documentIndex: 0
    asserts:
      - contains:
          path: 'spec.ingress[0].from'
          content:
            podSelector:
              matchLabels:
                app.kubernetes.io/name: mezzo
                app.kubernetes.io/instance: mezzo
                app.kubernetes.io/component: console
