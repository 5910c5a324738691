name: 'reclaim: the taker ends above its entitlement'
seed: '1'
policy: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 0}
reference: sharing
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 3}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: job, name: fill, role: a, instances: 4, cpus: 1, isAdhoc: true}
  - {kind: wait, seconds: 4}
  - {kind: job, name: rival, role: b, instances: 2, cpus: 1, isAdhoc: true}
