name: a higher priority takes an exempt task of its role, and a fair share frees the rest of its room
seed: '1'
policy: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 0}
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 3}}
  - {kind: job, name: web, role: a, instances: 2, cpus: 1, isGuest: true}
  - {kind: job, name: api, role: a, instances: 1, cpus: 1, isGuest: true}
  - {kind: job, name: low, role: b, instances: 1, cpus: 1, isGuest: true}
  - {kind: wait, seconds: 10}
  - {kind: job, name: high, role: b, instances: 1, cpus: 2, priority: 1, isGuest: true}
  - {kind: rest}
