name: a new leader evicts nothing for room on a node that is gone
seed: '1'
actions:
  - {kind: node, name: node-1, cpus: 1}
  - {kind: node, name: node-2, cpus: 2}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: job, name: fill, role: a, instances: 3, cpus: 1, spec: {gang: {minCount: 3, timeoutSeconds: 60}}}
  - {kind: rest}
  - {kind: when, moment: a preemption is intended, afterMs: 0, event: {kind: killOperator}}
  - {kind: job, name: shop, role: a, instances: 1, cpus: 2, tier: production}
  - {kind: wait, seconds: 3}
  - {kind: nodeLeaves, name: node-2}
  - {kind: wait, seconds: 20}
