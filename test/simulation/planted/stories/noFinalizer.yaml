name: 'finished: a finished instance runs again'
seed: '3'
hasStandby: true
hasSkew: true
roughness: 0.6
actions:
  - {kind: node, name: node-1, cpus: 2, zone: a, labels: {example.com/model: p, example.com/rack: r2}}
  - {kind: node, name: node-2, cpus: 4, zone: a, labels: {example.com/model: r, example.com/rack: r1}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x, weight: 1}}
  - {kind: create, of: role, name: a-x-p, spec: {path: a/x/p, weight: 1}}
  - {kind: create, of: role, name: a-x-q, spec: {path: a/x/q, weight: 1}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y, weight: 3}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: create, of: quota, name: a-x-q, spec: {role: a/x/q, limits: {cpus: 5}}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: fill11, role: a/x/p, instances: 4, cpus: 1, priority: 9, isAdhoc: true, runSeconds: 40, spec: {}}
  - {kind: job, name: fill12, role: a/y, instances: 1, cpus: 1, isGuest: true, spec: {}}
  - {kind: job, name: fill13, role: b, instances: 2, cpus: 1, isAdhoc: true, runSeconds: 40, isGuest: true, spec: {}}
  - {kind: wait, seconds: 4}
  - {kind: node, name: node-ops, cpus: 0.375}
  - {kind: create, of: role, name: ops, spec: {path: ops}}
  - {kind: create, of: quota, name: ops, spec: {role: ops, limits: {cpus: 500m}}}
  - {kind: claim, name: data}
  - {kind: job, name: wiki, role: ops, tier: production, cpus: 0.025, instances: 2, spec: {template: {image: app:1, resources: {cpus: 25m, mem: 128Mi}, killGraceSeconds: 5, env: [], volumes: [{name: data, mountPath: /data, persistentVolumeClaim: {claimName: data}}]}}}
  - {kind: job, name: errand14, role: ops, tier: production, cpus: 0.025, instances: 3, isAdhoc: true, runSeconds: 8, spec: {template: {image: app:1, resources: {cpus: 25m, mem: 128Mi}, killGraceSeconds: 5, env: [{name: SIM_DURATION_SECONDS, value: '8'}, {name: SIM_EXIT_CODE, value: '0'}]}, maxRetries: 50}}
  - {kind: node, name: node-guests, cpus: 0.375}
  - {kind: create, of: role, name: guests, spec: {path: guests}}
  - {kind: tenant, name: db, controller: StatefulSet, namespace: admitted, replicas: 3}
  - {kind: tenantDoes, name: db, what: replaceNominated}
  - {kind: tenant, name: counted, controller: Deployment, namespace: counted, replicas: 2}
  - {kind: tenant, name: dns, controller: Deployment, namespace: kube-system, replicas: 1}
  - {kind: create, of: role, name: tight, spec: {path: tight, namespaces: [admitted]}}
  - {kind: create, of: quota, name: tight, spec: {role: tight, limits: {cpus: 50m}}}
  - {kind: tenant, name: low, controller: Deployment, namespace: admitted, replicas: 3, role: tight}
  - {kind: wait, seconds: 4}
  - {kind: tenant, name: high, controller: Deployment, namespace: admitted, replicas: 1, role: tight, tier: production, priority: 5}
  - {kind: wait, seconds: 6}
  - {kind: job, name: errand15, role: ops, tier: production, cpus: 0.025, instances: 2, isAdhoc: true, runSeconds: 17, spec: {template: {image: app:1, resources: {cpus: 25m, mem: 128Mi}, killGraceSeconds: 5, env: [{name: SIM_DURATION_SECONDS, value: '17'}, {name: SIM_EXIT_CODE, value: '0'}]}, maxRetries: 50}}
  - {kind: wait, seconds: 2}
  - {kind: fault, how: refuseCalls, hits: all, seconds: 30}
  - {kind: deleteYoungest}
  - {kind: wait, seconds: 29}
  - {kind: deleteEndedPods}
  - {kind: compact}
  - {kind: create, of: cron, name: cron16, spec: {schedule: '* * * * *', collisionPolicy: KillExisting, jobTemplate: {spec: {role: b, tier: production, maxRetries: 20, podTemplate: {metadata: {labels: {app: cron16}}, spec: {containers: [{name: main, image: app:1, env: [{name: SIM_DURATION_SECONDS, value: '5'}], resources: {requests: {cpu: 2000m, memory: 64Mi}, limits: {cpu: 2000m, memory: 64Mi}}}], terminationGracePeriodSeconds: 2}}}}}}
  - {kind: wait, seconds: 60, until: a run is created}
  - {kind: job, name: urgent17, role: b, instances: 3, cpus: 3, priority: 5, isAdhoc: true, runSeconds: 40, isGuest: true, tier: production, spec: {}}
  - {kind: job, name: urgent18, role: a/x/p, instances: 1, cpus: 1, isGuest: true, tier: production, spec: {}}
