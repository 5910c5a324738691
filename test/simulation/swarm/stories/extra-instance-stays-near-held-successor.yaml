name: an extra instance with affinity to its job preempts nothing far from the room of a successor
seed: '2140'
actions:
  - {kind: node, name: node-1, cpus: 2}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: job, name: web, role: a, instances: 1, cpus: 1, near: {app: web, per: host}, tier: production, spec: {update: {watchSeconds: 0, maxSurge: 1}}}
  - {kind: job, name: small, role: a, instances: 1, cpus: 1}
  - {kind: wait, seconds: 4}
  - {kind: node, name: node-2, cpus: 2}
  - {kind: job, name: large, role: a, instances: 1, cpus: 2, priority: 1}
  - {kind: wait, seconds: 4}
  - {kind: resize, name: web, cpus: 1.5}
  - {kind: rest}
