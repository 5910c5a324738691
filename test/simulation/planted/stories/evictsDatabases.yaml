name: 'protected: a protected Pod is evicted'
seed: '3'
actions:
  - {kind: node, name: node-stores, cpus: 0.375}
  - {kind: create, of: role, name: stores, spec: {path: stores}}
  - {kind: create, of: quota, name: stores, spec: {role: stores, limits: {cpus: 150m}}}
  - {kind: tenant, name: store, controller: StatefulSet, namespace: stores, replicas: 2, role: stores}
  - {kind: wait, seconds: 8}
  - {kind: tenant, name: pushy, controller: Deployment, namespace: stores, replicas: 5, role: stores, tier: production, priority: 5}
  - {kind: wait, seconds: 12}
