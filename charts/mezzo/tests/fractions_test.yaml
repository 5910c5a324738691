suite: fractions
templates:
  - templates/crds/fractions.yaml
release: {name: mezzo, namespace: mezzo-system}
tests:
  - it: takes them as text where the API server can
    capabilities: {apiVersions: [admissionregistration.k8s.io/v1/MutatingAdmissionPolicy]}
    asserts:
      - hasDocuments: {count: 2}
      - equal: {path: spec.failurePolicy, value: Ignore}
        documentIndex: 0
      - equal: {path: spec.policyName, value: mezzo-system-mezzo-fractions}
        documentIndex: 1
  - it: uses the beta of the policy where only that is served
    capabilities: {apiVersions: [admissionregistration.k8s.io/v1beta1/MutatingAdmissionPolicy]}
    asserts:
      - hasDocuments: {count: 2}
      - isAPIVersion: {of: admissionregistration.k8s.io/v1beta1}
  - it: leaves them to the CRDs where it serves no such policy
    asserts:
      - hasDocuments: {count: 0}
