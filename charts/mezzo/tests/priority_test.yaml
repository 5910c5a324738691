suite: priority classes
release: {name: mezzo, namespace: mezzo-system}
tests:
  - it: has one for borrowers, which is the lowest and makes nobody else go
    template: templates/operator/priorityclass.yaml
    asserts:
      - equal: {path: metadata.name, value: mezzo-system-mezzo-revocable}
      - equal: {path: value, value: -1000}
      - equal: {path: preemptionPolicy, value: Never}
  - it: passes it to the operator in a variable
    template: templates/operator/deployment.yaml
    asserts:
      - contains:
          path: 'spec.template.spec.containers[0].env'
          content: {name: MEZZO_PRIORITY_CLASSES, value: revocable=mezzo-system-mezzo-revocable}
  - it: passes it with those that are named for other tiers
    template: templates/operator/deployment.yaml
    set: {operator.priorityClasses: {production: high}}
    asserts:
      - contains:
          path: 'spec.template.spec.containers[0].env'
          content: {name: MEZZO_PRIORITY_CLASSES, value: 'production=high,revocable=mezzo-system-mezzo-revocable'}
  - it: has none where another one is named
    template: templates/operator/priorityclass.yaml
    set: {operator.priorityClasses: {revocable: low}}
    asserts:
      - hasDocuments: {count: 0}
  - it: ranks Mezzo's own Pods first, and lets kube-scheduler preempt nothing for them
    template: templates/policy/own-pods.yaml
    documentIndex: 0
    asserts:
      - equal: {path: value, value: 1000000000}
      - equal: {path: preemptionPolicy, value: Never}
  - it: gives that class to the operator and the node agent
    templates: [templates/operator/deployment.yaml, templates/agent/daemonset.yaml]
    asserts:
      - equal: {path: spec.template.spec.priorityClassName, value: mezzo-system-mezzo-own-pods}
  - it: ranks the watchdog and the console below them
    templates: [templates/guests/watchdog.yaml, templates/console/deployment.yaml]
    set: {console.enabled: true}
    asserts:
      - equal: {path: spec.template.spec.priorityClassName, value: mezzo-system-mezzo-own-pods-lower}
  - it: upgrades two operators without further room
    template: templates/operator/deployment.yaml
    asserts:
      - equal: {path: spec.strategy.rollingUpdate, value: {maxSurge: 0, maxUnavailable: 1}}
  - it: keeps a single operator until its successor is ready
    template: templates/operator/deployment.yaml
    set: {operator.replicas: 1}
    asserts:
      - equal: {path: spec.strategy.rollingUpdate, value: {maxSurge: 1, maxUnavailable: 0}}
