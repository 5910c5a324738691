name: a replica whose peers run in another pool is evicted before the last replica of another service
seed: '10820553'
policy: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 0}
namesTier: true
actions:
  - {kind: node, name: node-1, cpus: 4, labels: {example.com/model: p}}
  - {kind: node, name: node-2, cpus: 2, labels: {example.com/model: q}}
  - {kind: create, of: pool, name: model, spec: {byLabel: example.com/model}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 3}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: job, name: legacy, role: a, instances: 1, cpus: 1, tier: production, pools: [model/p]}
  - {kind: job, name: login, role: a, instances: 1, cpus: 1, pools: [model/p]}
  - {kind: job, name: shop, role: a, instances: 2, cpus: 2}
  - {kind: wait, seconds: 12}
  - {kind: job, name: rival, role: b, instances: 1, cpus: 1, pools: [model/p]}
  - {kind: rest}
