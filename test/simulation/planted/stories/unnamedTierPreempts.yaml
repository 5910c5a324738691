name: 'victim: a victim has no beneficiary'
seed: '1'
actions:
  - {kind: node, name: node-1, cpus: 2}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: create, of: role, name: b, spec: {path: b}}
  - {kind: job, name: fill, role: a, instances: 2, cpus: 1}
  - {kind: rest}
  - {kind: job, name: urgent, role: a, instances: 1, cpus: 1, tier: production, framework: {omitsTier: true}}
  - {kind: wait, seconds: 10}
  - {kind: rest}
