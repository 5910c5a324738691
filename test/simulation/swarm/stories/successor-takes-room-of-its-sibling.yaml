name: a larger successor gets the held room of another one that it has counted on
seed: '1'
actions:
  - {kind: node, name: node-1, cpus: 5}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: job, name: fill, role: a, instances: 1, cpus: 1, stopSeconds: 6}
  - {kind: rest}
  - {kind: job, name: shop, role: a, instances: 2, cpus: 2, tier: production}
  - {kind: wait, seconds: 1}
  - {kind: resize, name: shop, cpus: 5}
  - {kind: rest}
