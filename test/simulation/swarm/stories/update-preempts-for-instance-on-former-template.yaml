name: an update preempts for its only instance, which has restarted with the former template
seed: '77321'
actions:
  - {kind: node, name: node-1, cpus: 2}
  - {kind: node, name: node-2, cpus: 3}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: job, name: shop11, role: b, instances: 1, cpus: 2}
  - {kind: job, name: legacy12, role: b, instances: 1, cpus: 1, spec: {update: {watchSeconds: 0, maxSurge: 1, maxPerInstanceFailures: 100, maxFailedInstances: 10000, rollbackOnFailure: false}}}
  - {kind: job, name: fill13, role: b, instances: 3, cpus: 0.5}
  - {kind: wait, seconds: 60, until: a run is created}
  - {kind: resize, name: legacy12, cpus: 2}
  - {kind: wait, seconds: 8}
  - {kind: crash, app: legacy12}
  - {kind: wait, seconds: 65}
