name: 'explained: the event of a waiting Pod is false'
seed: '1'
actions:
  - {kind: node, name: node-1, cpus: 2}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: job, name: fill12, role: a, instances: 4, cpus: 1}
  - {kind: job, name: fill13, role: a, instances: 2, cpus: 1, isGuest: true}
  - {kind: wait, seconds: 4}
