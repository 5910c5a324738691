name: a rollout to a larger size adds the room of an old Pod to the room that it holds
seed: '108'
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: create, of: role, name: b, spec: {path: b}}
  - {kind: job, name: web, role: b, instances: 4, cpus: 1, isGuest: true, surges: true}
  - {kind: rest}
  - {kind: resize, name: web, cpus: 2}
  - {kind: rest}
