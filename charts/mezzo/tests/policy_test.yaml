suite: admission and network policies
release: {name: mezzo, namespace: mezzo-system}
tests:
  - it: fences the operator's account and fails closed
    template: templates/policy/pod-rules.yaml
    documentIndex: 0
    asserts:
      - equal: {path: spec.failurePolicy, value: Fail}
      - matchRegex:
          path: 'spec.matchConditions[0].expression'
          pattern: ^\(request.userInfo.username == 'system:serviceaccount:mezzo-system:mezzo-operator'\)
  - it: denies
    template: templates/policy/pod-rules.yaml
    documentIndex: 1
    asserts:
      - equal: {path: spec.validationActions, value: [Deny]}
  - it: holds tasks to their namespaces
    template: templates/policy/pod-rules.yaml
    set: {operator.watchNamespaces: [web, batch]}
    documentIndex: 0
    asserts:
      - contains: {path: spec.validations, any: true, content: {expression: "variables.taskPods ? (variables.folderPod || variables.standIn || variables.placeholder || request.namespace in ['web', 'batch']) : true"}}
  - it: holds volumes to their folder
    template: templates/policy/volumes.yaml
    set: {operator.volumeRoot: /data/volumes}
    documentIndex: 0
    asserts:
      - equal: {path: spec.failurePolicy, value: Fail}
      - matchRegex: {path: 'spec.validations[1].expression', pattern: "matches.'./data/volumes/"}
  - it: fences the agents
    template: templates/policy/agents.yaml
    documentIndex: 0
    asserts:
      - equal: {path: spec.failurePolicy, value: Fail}
      - equal:
          path: 'spec.matchConditions[0].expression'
          value: request.userInfo.username == 'system:serviceaccount:mezzo-system:mezzo-agent'
  - it: can be switched off
    templates:
      - templates/policy/pod-rules.yaml
      - templates/policy/evictions.yaml
      - templates/policy/frameworks.yaml
      - templates/policy/jobs.yaml
      - templates/policy/agents.yaml
      - templates/policy/volumes.yaml
    set: {admissionPolicy.enabled: false}
    asserts:
      - hasDocuments: {count: 0}
  - it: makes no network policies by default
    template: templates/policy/networkpolicy.yaml
    asserts:
      - hasDocuments: {count: 0}
  - it: admits agents, the test and the clients named
    template: templates/policy/networkpolicy.yaml
    set:
      networkPolicy.enabled: true
      networkPolicy.apiClients: [{namespaceSelector: {matchLabels: {frameworks: 'yes'}}}]
    documentIndex: 0
    asserts:
      - lengthEqual: {path: 'spec.ingress[0].from', count: 3}
      - contains: {path: 'spec.ingress[0].from', content: {namespaceSelector: {matchLabels: {frameworks: 'yes'}}}}
  - it: lets the operator reach the addresses that decide about updates
    template: templates/policy/networkpolicy.yaml
    set:
      networkPolicy.enabled: true
      operator.updateWebhooks: ['http://checks.ops:8080/web', 'http://gate.ops', 'https://gate.example.com']
    documentIndex: 0
    asserts:
      - equal: {path: 'spec.egress[1].ports', value: [{port: 443}, {port: 6443}, {port: 8080}, {port: 80}, {port: 443}]}
  - it: lets the operator reach the receivers of notices
    template: templates/policy/networkpolicy.yaml
    set: {networkPolicy.enabled: true, operator.noticeWebhooks: ['http://alerts.ops:9093/api/v2/alerts']}
    documentIndex: 0
    asserts:
      - contains: {path: 'spec.egress[1].ports', content: {port: 9093}}
  - it: lets the operator reach the proxies of its webhooks
    template: templates/policy/networkpolicy.yaml
    set:
      networkPolicy.enabled: true
      operator.extraEnv:
        - {name: HTTPS_PROXY, value: 'http://ana:1@proxy.ops:3128/'}
        - {name: http_proxy, value: 'socks5://proxy.ops'}
        - {name: HTTP_PROXY, valueFrom: {secretKeyRef: {name: proxy, key: url}}}
        - {name: NO_PROXY, value: 'alerts.ops:9093'}
    documentIndex: 0
    asserts:
      - equal: {path: 'spec.egress[1].ports', value: [{port: 443}, {port: 6443}, {port: 3128}, {port: 1080}]}
  - it: lets the operator reach the database of its journal
    template: templates/policy/networkpolicy.yaml
    set: {networkPolicy.enabled: true, journal: {secret: journal, port: 6432}}
    documentIndex: 0
    asserts:
      - contains: {path: 'spec.egress[1].ports', content: {port: 6432}}
  - it: lets scrapers reach the agents
    template: templates/policy/networkpolicy.yaml
    set: {networkPolicy.enabled: true, networkPolicy.scrapers: [{podSelector: {matchLabels: {app: prometheus}}}]}
    documentIndex: 1
    asserts:
      - equal: {path: 'spec.ingress[0].ports', value: [{port: http}, {port: https-metrics}]}
      - equal: {path: 'spec.ingress[0].from[0].podSelector.matchLabels.app', value: prometheus}
