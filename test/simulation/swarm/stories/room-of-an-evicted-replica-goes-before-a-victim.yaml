name: a production task takes the room of an evicted spare replica, and evicts no other
seed: '1'
actions:
  - {kind: node, name: node-1, cpus: 3}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: job, name: web, role: a, instances: 3, cpus: 1, stopSeconds: 25, isGuest: true, surges: true, spec: {}}
  - {kind: wait, seconds: 10}
  - {kind: evict, app: web}
  - {kind: wait, seconds: 8}
  - {kind: job, name: urgent, role: a, instances: 1, cpus: 1, tier: production, spec: {}}
  - {kind: rest}
