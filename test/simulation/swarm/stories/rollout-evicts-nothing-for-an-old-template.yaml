name: a rollout that fits nowhere evicts nothing for a waiting Pod of the old template
seed: '1068'
actions:
  - {kind: node, name: node-1, cpus: 2}
  - {kind: node, name: node-2, cpus: 1}
  - {kind: create, of: role, name: b, spec: {path: b}}
  - {kind: job, name: web, role: b, instances: 3, cpus: 1, isGuest: true, surges: true}
  - {kind: rest}
  - {kind: resize, name: web, cpus: 3}
  - {kind: rest}
  - {kind: drain, name: node-2}
  - {kind: rest}
