name: a rollout that may not shrink passes its share by one Pod, until it stalls
seed: '1'
policy: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 0}
actions:
  - {kind: node, name: node-1, cpus: 6}
  - {kind: create, of: role, name: shop, spec: {path: shop}}
  - {kind: create, of: role, name: data, spec: {path: data}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: cart, role: shop, instances: 3, cpus: 1, isGuest: true, surges: true, staysWhole: true}
  - {kind: job, name: etl, role: data, instances: 4, cpus: 1, isGuest: true, isAdhoc: true}
  - {kind: rest}
  - {kind: brokenRollout, name: cart}
  - {kind: rest, quietSeconds: 60}
  - {kind: wait, seconds: 660}
  - {kind: rest}
