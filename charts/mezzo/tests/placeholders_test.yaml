suite: placeholder Pods
release: {name: mezzo, namespace: mezzo-system}
tests:
  - it: are off by default
    template: templates/operator/placeholders.yaml
    asserts:
      - hasDocuments: {count: 0}
  - it: have a class that the operator is told
    template: templates/operator/deployment.yaml
    set: {placeholders.enabled: true}
    asserts:
      - contains: {path: 'spec.template.spec.containers[0].args', content: mezzo-system-mezzo-placeholder-10}
  - it: refuse a priority that Cluster Autoscaler ignores
    template: templates/policy/pod-rules.yaml
    set: {placeholders: {enabled: true, priority: -1000000000}}
    asserts:
      - failedTemplate: {errorPattern: must be from -10 to -1}
