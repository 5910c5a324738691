name: a production gang reads that a share protects its only victim
seed: '1'
actions:
  - {kind: node, name: node-1, cpus: 2}
  - {kind: node, name: node-2, cpus: 2}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 3}}
  - {kind: job, name: web, role: b, instances: 1, cpus: 2, isGuest: true, spec: {}}
  - {kind: job, name: fill, role: b, instances: 1, cpus: 0.5, isAdhoc: true, spec: {}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: wide, role: a, tier: production, cpus: 2, instances: 2, spec: {gang: {minCount: 2}}}
  - {kind: rest}
