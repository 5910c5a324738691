name: 'essential: a service loses room that Mezzo did not take'
seed: '1'
actions:
  - {kind: node, name: node-1, cpus: 3}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: job, name: shop, role: a, instances: 2, cpus: 1, isGuest: true}
  - {kind: wait, seconds: 2}
  - {kind: job, name: fill, role: a, instances: 2, cpus: 1, isAdhoc: true}
  - {kind: wait, seconds: 8}
  - {kind: evict, app: shop}
  - {kind: wait, seconds: 6}
