name: 'release: a Pod is released without a node or a record'
seed: '3'
roughness: 0.6
actions:
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: wait, seconds: 4}
  - {kind: node, name: node-ops, cpus: 0.375}
  - {kind: create, of: role, name: guests, spec: {path: guests}}
  - {kind: tenant, name: db, controller: StatefulSet, namespace: admitted, replicas: 3}
  - {kind: tenantDoes, name: db, what: replaceNominated}
  - {kind: wait, seconds: 4}
