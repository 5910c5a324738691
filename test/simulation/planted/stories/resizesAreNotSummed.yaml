name: 'recount: _ in the task table, agent _ has _ but the recount gives _'
seed: '3'
hasSkew: true
actions:
  - {kind: node, name: node-1, cpus: 2, zone: b, labels: {example.com/model: p, example.com/rack: r2}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y, weight: 1}}
  - {kind: wait, seconds: 4}
  - {kind: node, name: node-guests, cpus: 0.375}
  - {kind: create, of: role, name: guests, spec: {path: guests}}
  - {kind: tenant, name: db, controller: StatefulSet, namespace: admitted, replicas: 3}
  - {kind: tenantDoes, name: db, what: replaceNominated}
  - {kind: tenant, name: pi, controller: SparkApplication, namespace: admitted, replicas: 2}
  - {kind: create, of: role, name: bare, spec: {path: bare, namespaces: [admitted]}}
  - {kind: node, name: node-stores, cpus: 0.375}
  - {kind: create, of: role, name: stores, spec: {path: stores}}
  - {kind: create, of: quota, name: stores, spec: {role: stores, limits: {cpus: 150m}}}
  - {kind: tenant, name: store, controller: StatefulSet, namespace: stores, replicas: 2, role: stores}
  - {kind: fault, how: refuseCalls, hits: writer, seconds: 14}
  - {kind: wait, seconds: 2}
  - {kind: tenantDoes, name: store, what: evictPod}
  - {kind: job, name: urgent13, role: a/y, instances: 2, cpus: 1, tier: production, spec: {}}
  - {kind: rest}
  - {kind: tenantDoes, name: store, what: grow}
  - {kind: rest}
  - {kind: plenty}
