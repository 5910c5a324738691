name: the extra instance of a service on a cordoned node may preempt
seed: '1'
actions:
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: node, name: node-1, cpus: 1}
  - {kind: job, name: shop, role: a, instances: 1, cpus: 1, tier: production, minAvailable: 1, spec: {update: {maxSurge: 1}}}
  - {kind: wait, seconds: 5}
  - {kind: node, name: node-2, cpus: 1}
  - {kind: job, name: fill, role: a, instances: 1, cpus: 1}
  - {kind: wait, seconds: 15}
  - {kind: drain, name: node-1}
  - {kind: wait, seconds: 15}
