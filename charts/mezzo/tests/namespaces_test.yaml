suite: namespaces that the values name
release: {name: mezzo, namespace: mezzo-system}
templates: [templates/rbac/operator.yaml]
kubernetesProvider:
  scheme:
    v1/Namespace: {gvr: {version: v1, resource: namespaces}, namespaced: false}
  objects:
    - {apiVersion: v1, kind: Namespace, metadata: {name: kube-system}}
    - {apiVersion: v1, kind: Namespace, metadata: {name: leaving, deletionTimestamp: '2026-01-01T00:00:00Z'}}
tests:
  - it: puts nothing into a namespace that is missing or being deleted
    set: {rbac.followConfig: {missing: {secrets: [db]}, leaving: {secrets: [db]}}}
    asserts:
      - notMatchRegex: {path: metadata.name, pattern: follow-config}
  - it: counts a namespace of extraObjects as existing
    set:
      rbac.followConfig.shop.secrets: [db]
      extraObjects: [{apiVersion: v1, kind: Namespace, metadata: {name: shop}}]
    asserts:
      - containsDocument: {apiVersion: rbac.authorization.k8s.io/v1, kind: Role, name: mezzo-system-mezzo-follow-config, namespace: shop, any: true}
  - it: counts the namespace of the release as existing
    set: {rbac.noticeSecrets.mezzo-system: [chat]}
    asserts:
      - containsDocument: {apiVersion: rbac.authorization.k8s.io/v1, kind: Role, name: mezzo-system-mezzo-notice-secrets, any: true}
