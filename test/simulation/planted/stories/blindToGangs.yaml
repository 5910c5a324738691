name: 'hopeless: a hopeless job preempts'
seed: '1'
reference: sharing
actions:
  - {kind: node, name: node-1, cpus: 2}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: job, name: fill, role: a, instances: 2, cpus: 1, isAdhoc: true, stopSeconds: 5}
  - {kind: wait, seconds: 4}
  - {kind: job, name: hopeless, role: a, instances: 3, cpus: 1, tier: production, spec: {gang: {minCount: 3, timeoutSeconds: 10}}}
