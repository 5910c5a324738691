name: production waits for the room of a deleted job, also beside a gang that has not started
seed: '1'
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: job, name: old, role: a, instances: 1, cpus: 2, stopSeconds: 40}
  - {kind: job, name: batch, role: a, instances: 2, cpus: 1, priority: 1}
  - {kind: wait, seconds: 5}
  - {kind: job, name: train, role: a, instances: 3, cpus: 1, spec: {gang: {minCount: 3}}}
  - {kind: delete, of: service, name: old}
  - {kind: wait, seconds: 10}
  - {kind: job, name: web, role: a, instances: 1, cpus: 1, tier: production}
  - {kind: wait, seconds: 10}
