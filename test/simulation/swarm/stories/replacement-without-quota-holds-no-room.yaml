name: a replacement whose quota went to another Pod during an outage keeps no room from other roles
seed: '1'
actions:
  - {kind: node, name: node-1, cpus: 1}
  - {kind: create, of: role, name: b, spec: {path: b}}
  - {kind: create, of: role, name: stores, spec: {path: stores}}
  - {kind: create, of: quota, name: stores, spec: {role: stores, limits: {cpus: 25m}}}
  - {kind: tenant, name: store, controller: StatefulSet, namespace: stores, replicas: 1, role: stores}
  - {kind: wait, seconds: 8}
  - {kind: node, name: node-stores, cpus: 0.375}
  - {kind: tenant, name: front, controller: Deployment, namespace: stores, replicas: 1, role: stores}
  - {kind: wait, seconds: 4}
  - {kind: nodeOutage, name: node-1, seconds: 52, reboots: true}
  - {kind: tenantDoes, name: store, what: rollOut}
  - {kind: wait, seconds: 55}
  - {kind: job, name: fill, role: b, instances: 1, cpus: 1}
  - {kind: rest}
