name: a task that fails in an update keeps its quota, even before the first new Pod
seed: '7600299'
actions:
  - {kind: node, name: node-2, cpus: 4}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y, weight: 2}}
  - {kind: job, name: small15, role: a/y, instances: 3, cpus: 1}
  - {kind: job, name: large17, role: a/y, instances: 1, cpus: 3, spec: {movable: false, update: {watchSeconds: 2, maxSurge: 1, maxPerInstanceFailures: 100, maxFailedInstances: 10000, rollbackOnFailure: false}}}
  - {kind: wait, seconds: 8, until: a move begins}
  - {kind: create, of: quota, name: a-y, spec: {role: a/y, limits: {cpus: 3}, force: true}}
  - {kind: restart, name: large17}
  - {kind: wait, seconds: 4}
  - {kind: crash, app: large17}
  - {kind: rest}
