name: no task is evicted for the quota of a terminating task, if its successor keeps that quota
seed: '1'
actions:
  - {kind: node, name: node-1, cpus: 1}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: create, of: quota, name: a, spec: {role: a, limits: {cpus: 2}}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: shop, role: a, instances: 1, cpus: 1, priority: 5, stopSeconds: 6, tier: production}
  - {kind: wait, seconds: 2}
  - {kind: node, name: node-2, cpus: 4}
  - {kind: job, name: legacy, role: a, instances: 1, cpus: 1, stopSeconds: 20, tier: production}
  - {kind: wait, seconds: 2}
  - {kind: job, name: large, role: a, instances: 1, cpus: 2, priority: 5, tier: production}
  - {kind: wait, seconds: 2}
  - {kind: drain, name: node-1}
  - {kind: wait, seconds: 30}
  - {kind: rest}
