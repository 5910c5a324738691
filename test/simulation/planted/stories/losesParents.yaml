name: 'due: a task does not get the room of victims'
seed: '9'
actions:
  - {kind: node, name: node-1, cpus: 3}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1, sharing: {reclaim: Guarantee, afterSeconds: 2, minRunSeconds: 0}}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x, weight: 1}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y, weight: 3}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: framework, role: a/y, tier: production, cpus: 1, tasks: 2}
  - {kind: job, name: shop11, role: a/x, instances: 2, cpus: 1, tier: production, spec: {gang: {minCount: 2, timeoutSeconds: 20}}}
  - {kind: job, name: legacy12, role: a/x, instances: 1, cpus: 1, priority: 5, isGuest: true, surges: true, tier: production, spec: {}}
  - {kind: job, name: fill13, role: a/y, instances: 2, cpus: 2, spec: {update: {watchSeconds: 0, maxSurge: 1, maxPerInstanceFailures: 100, maxFailedInstances: 10000, rollbackOnFailure: false}}}
  - {kind: job, name: rival16, role: a, instances: 1, cpus: 1, isGuest: true, surges: true, spec: {}}
  - {kind: job, name: child19, role: a/y, instances: 1, cpus: 1, tier: production, isAdhoc: true, runSeconds: 15, spec: {after: [{job: parent18}]}}
  - {kind: job, name: parent18, role: b, instances: 1, cpus: 1, tier: production, isAdhoc: true, runSeconds: 15, spec: {maxRunSeconds: 35}}
  - {kind: rest}
