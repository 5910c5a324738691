name: the last replica of a rollout to a larger size evicts a spare task of its role
seed: '1'
actions:
  - {kind: node, name: node-1, cpus: 6}
  - {kind: create, of: role, name: b, spec: {path: b}}
  - {kind: job, name: web, role: b, instances: 2, cpus: 1, isGuest: true}
  - {kind: job, name: pad, role: b, instances: 4, cpus: 1, spec: {}}
  - {kind: rest}
  - {kind: resize, name: web, cpus: 2}
  - {kind: rest}
