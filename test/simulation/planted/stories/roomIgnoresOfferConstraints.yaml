name: 'victim: a victim has no beneficiary'
seed: '1'
actions:
  - {kind: node, name: node-1, cpus: 2}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: create, of: role, name: b, spec: {path: b}}
  - {kind: job, name: fill, role: a, instances: 2, cpus: 1}
  - {kind: rest}
  - {kind: create, of: pool, name: p, spec: {selector: {example.com/model: p}}}
  - {kind: job, name: urgent, role: b, instances: 1, cpus: 1, tier: production, pools: [p], framework: {}}
  - {kind: wait, seconds: 10}
  - {kind: rest}
