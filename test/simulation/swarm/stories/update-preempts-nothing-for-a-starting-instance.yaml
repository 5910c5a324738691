name: an update evicts nothing for a starting instance that the minimum will keep
seed: '1'
actions:
  - {kind: node, name: node-1, cpus: 3}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: job, name: fill, role: a, instances: 1, cpus: 1, stopSeconds: 6}
  - {kind: job, name: web, role: a, instances: 1, cpus: 2, tier: production, minAvailable: 1}
  - {kind: rest}
  - {kind: crash, app: web}
  - {kind: wait, seconds: 20}
  - {kind: resize, name: web, cpus: 3}
  - {kind: rest}
