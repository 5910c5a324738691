name: 'protected: a protected Pod is evicted'
seed: '3'
actions:
  - {kind: node, name: node-1, cpus: 2, zone: b, labels: {example.com/model: p, example.com/rack: r2}}
  - {kind: node, name: node-2, cpus: 4, zone: a, labels: {example.com/model: q, example.com/rack: r1}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x, weight: 1}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y, weight: 1}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 3}}
  - {kind: create, of: quota, name: a-x, spec: {role: a/x, limits: {cpus: 3}}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: fill11, role: b, instances: 2, cpus: 2, isAdhoc: true, runSeconds: 6, isGuest: true, spec: {}}
  - {kind: job, name: fill12, role: b, instances: 3, cpus: 1, isAdhoc: true, runSeconds: 15, isGuest: true, spec: {}}
  - {kind: create, of: role, name: bare, spec: {path: bare}}
  - {kind: create, of: quota, name: bare, spec: {role: bare, limits: {cpus: 25m}}}
  - {kind: tenant, name: bare, controller: Buildbot, namespace: admitted, replicas: 1, role: bare}
  - {kind: wait, seconds: 4}
  - {kind: tenant, name: eager, controller: Deployment, namespace: admitted, replicas: 1, role: bare, tier: production, priority: 5}
  - {kind: node, name: node-stores, cpus: 0.375}
  - {kind: create, of: role, name: stores, spec: {path: stores}}
  - {kind: create, of: quota, name: stores, spec: {role: stores, limits: {cpus: 150m}}}
  - {kind: tenant, name: store, controller: StatefulSet, namespace: stores, replicas: 2, role: stores}
  - {kind: tenant, name: front, controller: Deployment, namespace: stores, replicas: 3, role: stores}
  - {kind: wait, seconds: 8}
  - {kind: tenant, name: pushy, controller: Deployment, namespace: stores, replicas: 5, role: stores, tier: production, priority: 5}
  - {kind: wait, seconds: 12}
  - {kind: fault, how: refuseCalls, hits: writer, seconds: 14}
  - {kind: wait, seconds: 2}
