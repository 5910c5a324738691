name: 'lease: a process writes without a lease'
seed: '13'
roughness: 0.1
actions:
  - {kind: node, name: node-1, cpus: 3, zone: b, labels: {example.com/model: p, example.com/rack: r1}}
  - {kind: node, name: node-2, cpus: 2, zone: a, labels: {example.com/model: p, example.com/rack: r1}}
  - {kind: node, name: node-3, cpus: 2, zone: a, labels: {example.com/model: p, example.com/rack: r2}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x, weight: 2}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y, weight: 2}}
  - {kind: create, of: quota, name: a-y, spec: {role: a/y, limits: {cpus: 3}}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: fill11, role: a/y, instances: 2, cpus: 1, isAdhoc: true, runSeconds: 40, isGuest: true, spec: {}}
  - {kind: node, name: node-guests, cpus: 0.375}
  - {kind: create, of: role, name: guests, spec: {path: guests}}
  - {kind: tenant, name: db, controller: StatefulSet, namespace: admitted, replicas: 3}
  - {kind: tenantDoes, name: db, what: replaceNominated}
  - {kind: create, of: role, name: tight, spec: {path: tight, namespaces: [admitted]}}
  - {kind: create, of: quota, name: tight, spec: {role: tight, limits: {cpus: 50m}}}
  - {kind: tenant, name: low, controller: Deployment, namespace: admitted, replicas: 3, role: tight}
  - {kind: wait, seconds: 4}
  - {kind: tenant, name: high, controller: Deployment, namespace: admitted, replicas: 1, role: tight, tier: production, priority: 5}
  - {kind: wait, seconds: 6}
  - {kind: fault, how: swallowCalls, hits: writer, seconds: 16}
  - {kind: job, name: urgent15, role: a/x, instances: 2, cpus: 0.5, priority: 5, isAdhoc: true, runSeconds: 6, tier: production, spec: {}}
  - {kind: job, name: urgent16, role: a/x, instances: 2, cpus: 1, tier: production, spec: {update: {watchSeconds: 2, maxSurge: 1, maxPerInstanceFailures: 100, maxFailedInstances: 10000, rollbackOnFailure: false}}}
  - {kind: rest}
  - {kind: delete, of: quota, name: a-y}
  - {kind: wait, seconds: 4}
  - {kind: fault, how: pause, hits: leader, seconds: 19}
  - {kind: rest}
