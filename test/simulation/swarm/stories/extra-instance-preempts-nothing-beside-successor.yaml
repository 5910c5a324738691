name: an extra instance preempts nothing once the update has begun to preempt for a successor
seed: '2140'
actions:
  - {kind: node, name: node-1, cpus: 1}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: job, name: web, role: a, instances: 1, cpus: 1, near: {app: web, per: host}, tier: production, spec: {update: {watchSeconds: 0, maxSurge: 1}}}
  - {kind: wait, seconds: 4}
  - {kind: node, name: node-2, cpus: 4}
  - {kind: job, name: fill, role: a, instances: 2, cpus: 2, stopSeconds: 5}
  - {kind: wait, seconds: 4}
  - {kind: resize, name: web, cpus: 2}
  - {kind: rest}
