name: 'release: a Pod is released without a node or a record'
seed: '1'
actions:
  - {kind: node, name: node-1, cpus: 2, zone: a}
  - {kind: create, of: role, name: guests, spec: {path: guests}}
  - {kind: tenant, name: counted, controller: Deployment, namespace: counted, replicas: 2, cpus: 1}
  - {kind: wait, seconds: 4}
  - {kind: tenant, name: high, controller: Deployment, namespace: admitted, replicas: 1, cpus: 1, podSpec: {priority: 1000}}
  - {kind: wait, seconds: 4}
