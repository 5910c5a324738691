name: 'preemption: held room is used late'
seed: '1'
reference: untidy
actions:
  - {kind: node, name: node-1, cpus: 2, gpus: 2}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x, weight: 1}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y, weight: 3}}
  - {kind: job, name: fill14, role: a/y, instances: 3, cpus: 0.25, gpus: 1, tolerates: [dedicated], team: blue, minAvailable: 2, spec: {}}
  - {kind: rest}
  - {kind: job, name: urgent18, role: a/x, instances: 1, cpus: 0.5, gpus: 2, tier: production, priority: 1, tolerates: [dedicated], spec: {}}
  - {kind: rest}
