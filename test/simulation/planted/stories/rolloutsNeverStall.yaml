name: 'shares: a role stays below its fair share'
seed: '1'
policy: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 0}
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: node, name: node-2, cpus: 4}
  - {kind: create, of: role, name: shop, spec: {path: shop}}
  - {kind: create, of: role, name: data, spec: {path: data}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: cart, role: shop, instances: 1, cpus: 1, isGuest: true, surges: true}
  - {kind: job, name: login, role: shop, instances: 1, cpus: 1, isGuest: true, surges: true}
  - {kind: job, name: search, role: shop, instances: 1, cpus: 1, isGuest: true, surges: true}
  - {kind: job, name: mail, role: shop, instances: 1, cpus: 1, isGuest: true, surges: true}
  - {kind: job, name: etl, role: data, instances: 4, cpus: 1, isGuest: true, isAdhoc: true}
  - {kind: rest}
  - {kind: brokenRollout, name: cart}
  - {kind: brokenRollout, name: login}
  - {kind: brokenRollout, name: search}
  - {kind: brokenRollout, name: mail}
  - {kind: rest, quietSeconds: 60}
  - {kind: wait, seconds: 660}
  - {kind: rest}
