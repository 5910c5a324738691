suite: platforms
release: {name: mezzo, namespace: mezzo-system}
tests:
  - it: keeps its Pods off Windows nodes, also with a selector of the user
    templates: [templates/operator/deployment.yaml, templates/agent/daemonset.yaml, templates/console/deployment.yaml, templates/guests/watchdog.yaml]
    set: {console.enabled: true, operator.nodeSelector: {pool: system}}
    asserts:
      - equal: {path: 'spec.template.spec.nodeSelector["kubernetes.io/os"]', value: linux}
  - it: keeps the agent off Fargate
    template: templates/agent/daemonset.yaml
    asserts:
      - contains:
          path: spec.template.spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms[0].matchExpressions
          content: {key: eks.amazonaws.com/compute-type, operator: NotIn, values: [fargate]}
  - it: leaves all users to OpenShift
    template: templates/operator/deployment.yaml
    set: {openshift.enabled: true}
    asserts:
      - equal: {path: spec.template.spec.securityContext, value: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}}
      - contains: {path: 'spec.template.spec.containers[0].args', content: --cluster-picks-user}
  - it: lets the agent mount host paths on OpenShift
    template: templates/rbac/agent.yaml
    documentSelector: {path: kind, value: ClusterRole}
    set: {openshift.enabled: true}
    asserts:
      - contains: {path: rules, any: true, content: {resourceNames: [privileged], verbs: [use]}}
  - it: opens the DNS port of OpenShift in every policy
    template: templates/policy/networkpolicy.yaml
    set: {openshift.enabled: true, networkPolicy.enabled: true, console.enabled: true, journal.store.enabled: true}
    asserts:
      - contains:
          path: spec.egress
          content:
            ports: [{port: 53, protocol: UDP}, {port: 53, protocol: TCP}, {port: 5353, protocol: UDP}, {port: 5353, protocol: TCP}]
  - it: selects jobs by the labels that OpenShift's Prometheus gives them
    template: templates/monitoring/dashboard.yaml
    set: {openshift.enabled: true, dashboard.enabled: true}
    asserts:
      - matchRegex: {path: 'data["mezzo-job.json"]', pattern: 'exported_job=~'}
      - notMatchRegex: {path: 'data["mezzo-job.json"]', pattern: '"(expr|query|legendFormat)": .*[^_$](namespace|job)\b'}
