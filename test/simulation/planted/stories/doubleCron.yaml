name: 'cron: a scheduled time has two runs'
seed: '5'
hasSkew: true
roughness: 0.6
actions:
  - {kind: node, name: node-1, cpus: 2, zone: a, labels: {example.com/model: p, example.com/rack: r1}}
  - {kind: node, name: node-2, cpus: 2, zone: b, labels: {example.com/model: r, example.com/rack: r2}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x, weight: 1}}
  - {kind: create, of: role, name: a-x-p, spec: {path: a/x/p, weight: 1}}
  - {kind: create, of: role, name: a-x-q, spec: {path: a/x/q, weight: 3}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y, weight: 1}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: fill11, role: a/x/q, instances: 3, cpus: 1, spec: {}}
  - {kind: job, name: fill12, role: a/x/q, instances: 2, cpus: 2, tier: production, spec: {}}
  - {kind: wait, seconds: 4}
  - {kind: node, name: node-ops, cpus: 0.375}
  - {kind: create, of: role, name: ops, spec: {path: ops}}
  - {kind: create, of: quota, name: ops, spec: {role: ops, limits: {cpus: 500m}}}
  - {kind: claim, name: data}
  - {kind: job, name: wiki, role: ops, tier: production, cpus: 0.025, instances: 3, spec: {}}
  - {kind: job, name: errand13, role: ops, tier: production, cpus: 0.025, instances: 1, isAdhoc: true, runSeconds: 7, spec: {template: {image: app:1, resources: {cpus: 25m, mem: 128Mi}, killGraceSeconds: 5, env: [{name: SIM_DURATION_SECONDS, value: '7'}, {name: SIM_EXIT_CODE, value: '0'}]}, maxRetries: 50, parallelism: 1}}
  - {kind: node, name: node-guests, cpus: 0.375}
  - {kind: create, of: role, name: guests, spec: {path: guests}}
  - {kind: tenant, name: db, controller: StatefulSet, namespace: admitted, replicas: 3}
  - {kind: tenantDoes, name: db, what: replaceNominated}
  - {kind: create, of: role, name: tight, spec: {path: tight}}
  - {kind: create, of: quota, name: tight, spec: {role: tight, limits: {cpus: 50m}}}
  - {kind: tenant, name: low, controller: Deployment, namespace: admitted, replicas: 3, role: tight}
  - {kind: wait, seconds: 4}
  - {kind: tenant, name: high, controller: Deployment, namespace: admitted, replicas: 1, role: tight, tier: production, priority: 5}
  - {kind: create, of: role, name: bare, spec: {path: bare}}
  - {kind: create, of: quota, name: bare, spec: {role: bare, limits: {cpus: 25m}}}
  - {kind: tenant, name: bare, controller: Buildbot, namespace: admitted, replicas: 1, role: bare}
  - {kind: wait, seconds: 4}
  - {kind: tenant, name: eager, controller: Deployment, namespace: admitted, replicas: 1, role: bare, tier: production, priority: 5}
  - {kind: wait, seconds: 6}
  - {kind: fault, how: kill, hits: leader, seconds: 6}
  - {kind: wait, seconds: 12}
  - {kind: nodeOutage, name: node-2, seconds: 89, reboots: false}
  - {kind: create, of: cron, name: cron14, spec: {schedule: '* * * * *', collisionPolicy: CancelNew, jobTemplate: {spec: {role: a/x/q, tier: preemptible, maxRetries: 20, podTemplate: {metadata: {labels: {app: cron14}}, spec: {containers: [{name: main, image: app:1, env: [{name: SIM_DURATION_SECONDS, value: '90'}], resources: {requests: {cpu: 500m, memory: 64Mi}, limits: {cpu: 500m, memory: 64Mi}}}], terminationGracePeriodSeconds: 2}}}}}}
  - {kind: wait, seconds: 60, until: a run is created}
  - {kind: job, name: urgent15, role: a/y, instances: 3, cpus: 1.5, tier: production, spec: {}}
  - {kind: job, name: urgent16, role: a/x/p, instances: 2, cpus: 0.5, isAdhoc: true, runSeconds: 6, priority: 9, spec: {}}
  - {kind: wait, seconds: 8, until: a task finishes}
  - {kind: crash, app: urgent15}
  - {kind: wait, seconds: 8}
