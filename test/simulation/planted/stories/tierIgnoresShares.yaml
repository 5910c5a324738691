name: 'loops: a tier takes an essential guest within the fair share of another role'
seed: '1'
policy: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 0}
reference: sharing
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: create, of: role, name: b, spec: {path: b}}
  - {kind: job, name: shop, role: b, instances: 1, cpus: 1, isGuest: true}
  - {kind: job, name: fill, role: a, instances: 3, cpus: 1, tier: production}
  - {kind: rest}
  - {kind: job, name: urgent, role: a, instances: 1, cpus: 1, tier: production}
