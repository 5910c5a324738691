suite: RBAC
release: {name: mezzo, namespace: mezzo-system}
tests:
  - it: gives the agent its status and nothing else
    template: templates/rbac/agent.yaml
    documentSelector: {path: kind, value: ClusterRole}
    asserts:
      - equal:
          path: rules
          value:
            - {apiGroups: [mezzo.dev], resources: [agents], verbs: [get]}
            - {apiGroups: [mezzo.dev], resources: [agents/status], verbs: [patch]}
  - it: lets the operator impersonate nobody by default
    template: templates/rbac/operator.yaml
    documentSelector: {path: metadata.name, value: mezzo-system-mezzo-operator, matchMany: true}
    asserts:
      - notContains: {path: rules, any: true, content: {verbs: [impersonate]}}
  - it: lets the operator impersonate the service accounts named
    template: templates/rbac/operator.yaml
    set: {rbac.impersonate.enabled: true, rbac.impersonate.serviceAccounts: [spark]}
    documentIndex: 1
    asserts:
      - contains:
          path: rules
          content: {apiGroups: [''], resources: [serviceaccounts], verbs: [impersonate], resourceNames: [spark]}
  - it: lets the operator impersonate the users and groups named
    template: templates/rbac/operator.yaml
    set: {rbac.impersonate.enabled: true, rbac.impersonate.users: [ann], rbac.impersonate.groups: [dev]}
    documentIndex: 1
    asserts:
      - contains:
          path: rules
          content: {apiGroups: [''], resources: [users], verbs: [impersonate], resourceNames: [ann]}
      - contains:
          path: rules
          content: {apiGroups: [''], resources: [groups], verbs: [impersonate], resourceNames: [dev]}
  - it: lets the operator hold Leases and write its own Pods and measurements in its own namespace and nothing else there
    template: templates/rbac/operator.yaml
    documentSelector: {path: kind, value: Role}
    asserts:
      - equal: {path: metadata.namespace, value: mezzo-system}
      - equal:
          path: rules
          value:
            - {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [get, list, watch, create, update, patch]}
            - {apiGroups: [''], resources: [pods], verbs: [create, delete]}
            - {apiGroups: [''], resources: [pods/status], verbs: [patch]}
            - {apiGroups: [''], resources: [resourcequotas], verbs: [list]}
            - apiGroups: ['']
              resources: [configmaps]
              resourceNames:
                [mezzo-sizing-0, mezzo-sizing-1, mezzo-sizing-2, mezzo-sizing-3, mezzo-sizing-4, mezzo-sizing-5, mezzo-sizing-6, mezzo-sizing-7,
                 mezzo-sizing-8, mezzo-sizing-9, mezzo-sizing-10, mezzo-sizing-11, mezzo-sizing-12, mezzo-sizing-13, mezzo-sizing-14, mezzo-sizing-15]
              verbs: [get, create, patch]
            - {apiGroups: [''], resources: [configmaps], resourceNames: [mezzo-past-use, mezzo-checked], verbs: [get, create, patch]}
            - {apiGroups: [apps], resources: [replicasets], verbs: [get]}
            - {apiGroups: [apps], resources: [replicasets/scale], verbs: [patch]}
  - it: never lets a cluster role of the operator read Secrets
    template: templates/rbac/operator.yaml
    documentSelector: {path: kind, value: ClusterRole, matchMany: true}
    asserts:
      - notContains: {path: rules, any: true, content: {resources: [secrets]}}
      - notContains: {path: rules, any: true, content: {verbs: ['*']}}
      - notContains: {path: rules, any: true, content: {apiGroups: ['*']}}
      - notContains: {path: rules, any: true, content: {resources: [nodes/proxy]}}
  - it: writes to all namespaces by default
    template: templates/rbac/operator.yaml
    asserts:
      - containsDocument: {kind: ClusterRoleBinding, apiVersion: rbac.authorization.k8s.io/v1, name: mezzo-system-mezzo-operator-tasks, any: true}
  - it: lists Jobs, and reads the objects that describe gangs
    template: templates/rbac/operator.yaml
    set: {guests.gangsOf: [JobSet, TFJob]}
    documentSelector: {path: 'rules[1].resources[0]', value: pods/eviction}
    asserts:
      - contains: {path: rules, content: {apiGroups: [batch], resources: [jobs], verbs: [get, list, watch, patch]}}
      - contains: {path: rules, content: {apiGroups: [apps], resources: [deployments, statefulsets], verbs: [list, watch]}}
      - contains: {path: rules, content: {apiGroups: [scheduling.k8s.io], resources: [podgroups], verbs: [get]}}
      - contains: {path: rules, content: {apiGroups: [trainer.kubeflow.org], resources: [trainjobs], verbs: [get]}}
      - contains: {path: rules, content: {apiGroups: [kubeflow.org], resources: [tfjobs], verbs: [get, list, watch]}}
  - it: binds the right to write in each task namespace
    template: templates/rbac/operator.yaml
    set: {operator.watchNamespaces: [web, batch]}
    documentSelector: {path: metadata.namespace, value: batch}
    asserts:
      - isKind: {of: RoleBinding}
      - equal: {path: roleRef, value: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: mezzo-system-mezzo-operator-tasks}}
  - it: adds the job kinds to view and edit
    template: templates/rbac/users.yaml
    documentSelector: {path: metadata.name, value: mezzo-system-mezzo-editor}
    asserts:
      - equal: {path: 'metadata.labels["rbac.authorization.k8s.io/aggregate-to-edit"]', value: 'true'}
      - notExists: {path: 'metadata.labels["rbac.authorization.k8s.io/aggregate-to-view"]'}
  - it: lets those who are bound to it ask the operator, and read no Secrets
    template: templates/rbac/users.yaml
    documentSelector: {path: kind, value: Role}
    asserts:
      - equal: {path: metadata.name, value: mezzo-caller}
      - equal: {path: metadata.namespace, value: mezzo-system}
      - equal:
          path: rules
          value:
            - {apiGroups: [coordination.k8s.io], resources: [leases], resourceNames: [mezzo-operator], verbs: [get]}
            - {apiGroups: [''], resources: [pods], verbs: [get]}
            - {apiGroups: [''], resources: [pods/portforward], verbs: [create]}
  - it: creates no user roles without aggregate
    template: templates/rbac/users.yaml
    set: {rbac.aggregate: false}
    asserts:
      - hasDocuments: {count: 0}
  - it: creates no roles at all without rbac.create
    template: templates/rbac/operator.yaml
    set: {rbac.create: false}
    asserts:
      - hasDocuments: {count: 1}
      - isKind: {of: ServiceAccount}
  - it: says what is missing when the account is not made here
    template: templates/rbac/operator.yaml
    set: {operator.serviceAccount.create: false}
    asserts:
      - failedTemplate: {errorPattern: operator.serviceAccount.name must name the account}
  - it: lets the operator delete no Node by default
    template: templates/rbac/operator.yaml
    documentSelector: {path: kind, value: ClusterRole, matchMany: true}
    asserts:
      - notContains: {path: rules, content: {apiGroups: [''], resources: [nodes], verbs: [delete]}}
  - it: lets the operator delete Nodes with markAgentGone, and restricts that
    templates: [templates/rbac/operator.yaml, templates/policy/nodes.yaml]
    set: {rbac.markAgentGone: true}
    asserts:
      - template: templates/rbac/operator.yaml
        documentIndex: 1
        contains: {path: rules, content: {apiGroups: [''], resources: [nodes], verbs: [delete]}}
      - template: templates/policy/nodes.yaml
        documentIndex: 0
        equal: {path: spec.failurePolicy, value: Fail}
  - it: gives tasks of jobs what the platform team says, in that namespace alone
    template: templates/rbac/operator.yaml
    set: {rbac.taskPrivileges: {monitoring: [host-path]}}
    asserts:
      - containsDocument: {kind: Role, apiVersion: rbac.authorization.k8s.io/v1, name: mezzo-system-mezzo-task-privileges, namespace: monitoring, any: true}
      - containsDocument: {kind: RoleBinding, apiVersion: rbac.authorization.k8s.io/v1, name: mezzo-system-mezzo-task-privileges, namespace: monitoring, any: true}
  - it: lets the operator read the config maps and secrets named, and opens no kind of which none is
    template: templates/rbac/operator.yaml
    set: {rbac.followConfig: {shop: {configMaps: [], secrets: [db, tls]}}}
    documentIndex: 5
    asserts:
      - isKind: {of: Role}
      - equal: {path: metadata.namespace, value: shop}
      - equal:
          path: rules
          value: [{apiGroups: [''], resources: [secrets], resourceNames: [db, tls], verbs: [get]}]
  - it: lets the operator read the named secrets of receivers
    template: templates/rbac/operator.yaml
    set: {rbac.noticeSecrets: {shop: [team-chat]}}
    documentIndex: 5
    asserts:
      - equal: {path: metadata.namespace, value: shop}
      - equal:
          path: rules
          value: [{apiGroups: [''], resources: [secrets], resourceNames: [team-chat], verbs: [get]}]
  - it: knows the privileges
    template: templates/rbac/operator.yaml
    set: {rbac.taskPrivileges: {monitoring: [root]}}
    asserts:
      - failedTemplate: {errorPattern: taskPrivileges}
  - it: lets the operator label Nodes with labelNodes, and restricts that
    templates: [templates/rbac/operator.yaml, templates/policy/nodes.yaml]
    set: {agent.labelNodes: true}
    asserts:
      - template: templates/rbac/operator.yaml
        documentIndex: 1
        contains: {path: rules, content: {apiGroups: [''], resources: [nodes], verbs: [patch]}}
      - template: templates/policy/nodes.yaml
        documentIndex: 0
        equal: {path: spec.failurePolicy, value: Fail}
