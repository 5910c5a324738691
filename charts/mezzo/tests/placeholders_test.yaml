suite: placeholder Pods
release: {name: mezzo, namespace: mezzo-system}
tests:
  - it: are only for managed Pods by default
    template: templates/operator/deployment.yaml
    asserts:
      - contains:
          path: spec.template.spec.containers[0].env
          content: {name: MEZZO_MANAGED_PLACEHOLDER_CLASS, value: mezzo-system-mezzo-placeholder-10}
      - notContains: {path: 'spec.template.spec.containers[0].args', content: --placeholder-class}
  - it: are off if the user says so
    template: templates/operator/placeholders.yaml
    set: {placeholders.enabled: false}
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
