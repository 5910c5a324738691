name: 'reclaim: the taker ends above its entitlement'
seed: '14'
reference: sharing
actions:
  - {kind: node, name: node-2, cpus: 3}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1, sharing: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 0}}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x, weight: 3}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y, weight: 2}}
  - {kind: job, name: fill12, role: a/y, instances: 3, cpus: 0.5}
  - {kind: job, name: rival13, role: a/x, instances: 2, cpus: 2}
