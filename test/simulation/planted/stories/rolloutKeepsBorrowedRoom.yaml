name: a team gets its share from a rollout that may not shrink and has no room for its extra Pod
seed: '1'
policy: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 0}
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: create, of: role, name: shop, spec: {path: shop}}
  - {kind: create, of: role, name: data, spec: {path: data, weight: 3}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: cart, role: shop, instances: 4, cpus: 1, isGuest: true, surges: true, staysWhole: true}
  - {kind: rest}
  - {kind: restart, name: cart}
  - {kind: job, name: etl, role: data, instances: 3, cpus: 1, isGuest: true, isAdhoc: true}
  - {kind: wait, seconds: 60}
  - {kind: rest}
