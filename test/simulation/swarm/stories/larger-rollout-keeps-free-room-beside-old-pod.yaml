name: a rollout that evicts an old Pod for a larger one keeps the free room beside it from the old ReplicaSet
seed: '511'
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: create, of: role, name: b, spec: {path: b}}
  - {kind: job, name: web, role: b, instances: 3, cpus: 1, isGuest: true, surges: true}
  - {kind: rest}
  - {kind: resize, name: web, cpus: 1.25}
  - {kind: rest}
