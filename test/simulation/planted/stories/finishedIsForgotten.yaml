name: 'finished: a finished instance runs again'
seed: '1'
hasSkew: true
roughness: 0.3
actions:
  - {kind: node, name: node-1, cpus: 3, zone: a, labels: {example.com/model: p, example.com/rack: r1}}
  - {kind: node, name: node-2, cpus: 2, zone: b, labels: {example.com/model: q, example.com/rack: r1}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: fill11, role: b, instances: 4, cpus: 2, isGuest: true, surges: true, spec: {}}
  - {kind: wait, seconds: 4}
  - {kind: node, name: node-ops, cpus: 0.375}
  - {kind: create, of: role, name: ops, spec: {path: ops}}
  - {kind: create, of: quota, name: ops, spec: {role: ops, limits: {cpus: 500m}}}
  - {kind: claim, name: data}
  - {kind: job, name: wiki, role: ops, tier: production, cpus: 0.025, instances: 1, spec: {template: {image: app:1, resources: {cpus: 25m, mem: 128Mi}, killGraceSeconds: 5, env: [], volumes: [{name: data, mountPath: /data, persistentVolumeClaim: {claimName: data}}]}}}
  - {kind: job, name: errand12, role: ops, tier: production, cpus: 0.025, instances: 3, isAdhoc: true, runSeconds: 16, spec: {template: {image: app:1, resources: {cpus: 25m, mem: 128Mi}, killGraceSeconds: 5, env: [{name: SIM_DURATION_SECONDS, value: '16'}, {name: SIM_EXIT_CODE, value: '0'}]}, maxRetries: 50, parallelism: 1}}
  - {kind: node, name: node-guests, cpus: 0.375}
  - {kind: create, of: role, name: guests, spec: {path: guests}}
  - {kind: tenant, name: pi, controller: SparkApplication, namespace: admitted, replicas: 2}
  - {kind: tenant, name: counted, controller: Deployment, namespace: counted, replicas: 2}
  - {kind: tenant, name: dns, controller: Deployment, namespace: kube-system, replicas: 1}
  - {kind: create, of: role, name: bare, spec: {path: bare, namespaces: [admitted]}}
  - {kind: create, of: quota, name: bare, spec: {role: bare, limits: {cpus: 25m}}}
  - {kind: tenant, name: bare, controller: Buildbot, namespace: admitted, replicas: 1, role: bare}
  - {kind: wait, seconds: 4}
  - {kind: tenant, name: eager, controller: Deployment, namespace: admitted, replicas: 1, role: bare, tier: production, priority: 5}
  - {kind: wait, seconds: 2}
  - {kind: job, name: errand13, role: ops, tier: production, cpus: 0.025, instances: 2, isAdhoc: true, runSeconds: 12, spec: {template: {image: app:1, resources: {cpus: 25m, mem: 128Mi}, killGraceSeconds: 5, env: [{name: SIM_DURATION_SECONDS, value: '12'}, {name: SIM_EXIT_CODE, value: '0'}]}, maxRetries: 50}}
  - {kind: wait, seconds: 4}
  - {kind: deleteEndedPods}
  - {kind: wait, seconds: 2}
  - {kind: job, name: errand14, role: ops, tier: production, cpus: 0.025, instances: 3, isAdhoc: true, runSeconds: 8, spec: {template: {image: app:1, resources: {cpus: 25m, mem: 128Mi}, killGraceSeconds: 5, env: [{name: SIM_DURATION_SECONDS, value: '8'}, {name: SIM_EXIT_CODE, value: '0'}]}, maxRetries: 50}}
  - {kind: wait, seconds: 15}
  - {kind: deleteYoungest}
  - {kind: job, name: urgent15, role: b, instances: 1, cpus: 1, priority: 1, isAdhoc: true, tier: production, spec: {}}
  - {kind: job, name: urgent16, role: a, instances: 3, cpus: 2, isGuest: true, surges: true, tier: production, spec: {}}
  - {kind: wait, seconds: 8, until: a preemption is intended}
  - {kind: tenantDoes, name: pi, what: scaleUp}
  - {kind: wait, seconds: 4}
