name: a broken rollout that tolerates all failures ends after one progress deadline for each instance
seed: '1'
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: create, of: role, name: b, spec: {path: b}}
  - {kind: job, name: web, role: b, instances: 4, cpus: 0.5}
  - {kind: wait, seconds: 8}
  - {kind: brokenRollout, name: web}
  - {kind: rest, quietSeconds: 660}
