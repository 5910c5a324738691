suite: CRDs
templates:
  - templates/crds/crds.yaml
release: {name: mezzo, namespace: mezzo-system}
tests:
  - it: installs all CRDs and keeps them
    asserts:
      - hasDocuments: {count: 12}
      - isKind: {of: CustomResourceDefinition}
      - equal: {path: 'metadata.annotations["helm.sh/resource-policy"]', value: keep}
      - equal: {path: 'metadata.labels["app.kubernetes.io/managed-by"]', value: Helm}
  - it: deletes them with the release if crds.keep is false
    set: {crds.keep: false}
    asserts:
      - notExists: {path: metadata.annotations}
      - equal: {path: 'metadata.labels["app.kubernetes.io/part-of"]', value: mezzo}
  - it: leaves them out
    set: {crds.enabled: false}
    asserts:
      - hasDocuments: {count: 0}
  - it: refuses an upgrade that would delete them
    set: {crds.enabled: false}
    release: {upgrade: true}
    kubernetesProvider: &cluster
      scheme:
        apiextensions.k8s.io/v1/CustomResourceDefinition:
          gvr: {group: apiextensions.k8s.io, version: v1, resource: customresourcedefinitions}
          namespaced: false
      objects:
        - apiVersion: apiextensions.k8s.io/v1
          kind: CustomResourceDefinition
          metadata:
            name: roles.mezzo.dev
            annotations: {meta.helm.sh/release-name: mezzo, meta.helm.sh/release-namespace: mezzo-system}
    asserts:
      - failedTemplate: {errorPattern: would delete the CRDs}
  - it: leaves those of another release to it
    set: {crds.enabled: false}
    release: {name: second, upgrade: true}
    kubernetesProvider: *cluster
    asserts:
      - hasDocuments: {count: 0}
  - it: leaves them out of an upgrade once they are kept
    set: {crds.enabled: false}
    release: {upgrade: true}
    kubernetesProvider:
      scheme:
        apiextensions.k8s.io/v1/CustomResourceDefinition:
          gvr: {group: apiextensions.k8s.io, version: v1, resource: customresourcedefinitions}
          namespaced: false
      objects:
        - apiVersion: apiextensions.k8s.io/v1
          kind: CustomResourceDefinition
          metadata:
            name: roles.mezzo.dev
            annotations:
              meta.helm.sh/release-name: mezzo
              meta.helm.sh/release-namespace: mezzo-system
              helm.sh/resource-policy: keep
    asserts:
      - hasDocuments: {count: 0}
