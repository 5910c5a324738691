name: A successor that gets the name of its old Pod completes its preemption, although the leader's clock is ahead
seed: '96600828'
lagMs: 200
hasStandby: true
hasSkew: true
actions:
  - {kind: node, name: node-1, cpus: 2, taint: dedicated}
  - {kind: node, name: node-2, cpus: 4}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: job, name: web, role: a, instances: 2, cpus: 1, tier: production, spec: {update: {watchSeconds: 10}}}
  - {kind: job, name: fill, role: a, instances: 2, cpus: 1}
  - {kind: wait, seconds: 20}
  - {kind: killOperator}
  - {kind: wait, seconds: 150}
  - {kind: resize, name: web, cpus: 2}
  - {kind: wait, seconds: 30}
