# The counts are decimals, because the lookup of helm-unittest cannot copy integers.
suite: upgrades from earlier releases
release: {name: mezzo, namespace: mezzo-system, upgrade: true}
set: {guests.gate: none, image.tag: next}
templates: [templates/operator/deployment.yaml, templates/operator/try-image.yaml]
tests:
  - it: stops no operator up to 0.4.0 before a new one is ready
    template: templates/operator/deployment.yaml
    kubernetesProvider:
      scheme: &kinds
        apps/v1/Deployment:
          gvr: {group: apps, version: v1, resource: deployments}
          namespaced: true
        v1/ServiceAccount:
          gvr: {version: v1, resource: serviceaccounts}
          namespaced: true
      objects:
        - apiVersion: apps/v1
          kind: Deployment
          metadata: {name: mezzo-operator, namespace: mezzo-system, uid: former, labels: {helm.sh/chart: mezzo-0.1.0}}
          spec:
            replicas: 2.0
            template:
              spec: {serviceAccountName: former, containers: [{name: operator, image: "mezzo:former"}]}
          status: {readyReplicas: 2.0}
    asserts:
      - equal: {path: spec.strategy.rollingUpdate, value: {maxSurge: 1, maxUnavailable: 0}}
  - it: tries the image beside a single operator of 0.5.0, without room
    template: templates/operator/try-image.yaml
    kubernetesProvider:
      scheme: *kinds
      objects:
        - apiVersion: apps/v1
          kind: Deployment
          metadata: {name: mezzo-operator, namespace: mezzo-system, uid: former, labels: {helm.sh/chart: mezzo-0.5.0}}
          spec:
            replicas: 1.0
            template:
              spec: {serviceAccountName: former, containers: [{name: operator, image: "mezzo:former"}]}
          status: {readyReplicas: 1.0}
    asserts:
      - equal: {path: 'metadata.annotations["helm.sh/hook"]', value: pre-upgrade}
      - equal: {path: spec.serviceAccountName, value: former}
      - equal: {path: "spec.containers[0].image", value: "mezzo:next"}
      - equal: {path: "spec.containers[0].resources.requests", value: {cpu: "0", memory: "0"}}
  - it: tries it beside two operators too
    template: templates/operator/try-image.yaml
    kubernetesProvider:
      scheme: *kinds
      objects:
        - apiVersion: apps/v1
          kind: Deployment
          metadata: {name: mezzo-operator, namespace: mezzo-system, uid: former, labels: {helm.sh/chart: mezzo-0.5.0}}
          spec:
            replicas: 2.0
            template:
              spec: {serviceAccountName: former, containers: [{name: operator, image: "mezzo:former"}]}
          status: {readyReplicas: 2.0}
    asserts:
      - hasDocuments: {count: 1}
  - it: tries no image if the operator is down, so that an upgrade can mend it
    template: templates/operator/try-image.yaml
    kubernetesProvider:
      scheme: *kinds
      objects:
        - apiVersion: apps/v1
          kind: Deployment
          metadata: {name: mezzo-operator, namespace: mezzo-system, uid: former, labels: {helm.sh/chart: mezzo-0.5.0}}
          spec:
            replicas: 1.0
            template:
              spec: {serviceAccountName: former, containers: [{name: operator, image: "mezzo:former"}]}
          status: {readyReplicas: 0.0}
    asserts:
      - hasDocuments: {count: 0}
  - it: tries no image beside an operator that waits for the image itself
    template: templates/operator/try-image.yaml
    kubernetesProvider:
      scheme: *kinds
      objects:
        - apiVersion: apps/v1
          kind: Deployment
          metadata: {name: mezzo-operator, namespace: mezzo-system, uid: former, labels: {helm.sh/chart: mezzo-0.6.0}}
          spec:
            replicas: 1.0
            template:
              spec: {serviceAccountName: former, containers: [{name: operator, image: "mezzo:former"}]}
          status: {readyReplicas: 1.0}
    asserts:
      - hasDocuments: {count: 0}
