name: 'protected: a protected Pod is evicted'
seed: '1'
actions:
  - {kind: node, name: node-1, cpus: 3, zone: a, labels: {example.com/model: p, example.com/rack: r1}}
  - {kind: node, name: node-2, cpus: 2, zone: b, labels: {example.com/model: q, example.com/rack: r1}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: create, of: role, name: bare, spec: {path: bare, namespaces: [admitted]}}
  - {kind: create, of: quota, name: bare, spec: {role: bare, limits: {cpus: 25m}}}
  - {kind: tenant, name: bare, controller: Buildbot, namespace: admitted, replicas: 1, role: bare}
  - {kind: wait, seconds: 4}
  - {kind: tenant, name: eager, controller: Deployment, namespace: admitted, replicas: 1, role: bare, tier: production, priority: 5}
  - {kind: wait, seconds: 2}
