name: 'explained: a Pod waits without an event'
seed: '1'
actions:
  - {kind: node, name: node-1, cpus: 1}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: job, name: shop, role: a, instances: 2, cpus: 1, isGuest: true}
  - {kind: rest}
