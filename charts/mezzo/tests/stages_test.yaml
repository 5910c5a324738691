suite: stages
templates: [rbac/stages.yaml, rbac/operator-stages.yaml]
tests:
  - it: grants nothing without the admission policy that confines it
    set: {admissionPolicy.enabled: false}
    asserts:
      - hasDocuments: {count: 0}
  - it: lets neither operator nor users create namespaces if that is switched off
    set: {stages.createNamespaces: false}
    asserts:
      - {template: rbac/operator-stages.yaml, hasDocuments: {count: 0}}
      - {template: rbac/stages.yaml, lengthEqual: {path: rules, count: 1}}
  - it: creates no namespaces in which the operator could not run tasks
    set: {operator.watchNamespaces: [web]}
    asserts:
      - {template: rbac/operator-stages.yaml, hasDocuments: {count: 0}}
