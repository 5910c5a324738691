name: the larger Pod of a Deployment's rollout waits for afterSeconds before it reclaims
seed: '10850959'
policy: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 0}
reference: pools
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: node, name: node-2, cpus: 4, labels: {example.com/model: r, example.com/rack: r1}}
  - {kind: node, name: node-3, cpus: 3, labels: {example.com/model: r, example.com/rack: r2}}
  - {kind: create, of: pool, name: model, spec: {byLabel: example.com/model, order: 2}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: job, name: fill11, role: b, instances: 3, cpus: 2, pools: [model/r, model/p]}
  - {kind: job, name: fill13, role: a, instances: 2, cpus: 2, isGuest: true}
  - {kind: wait, seconds: 4}
  - {kind: resize, name: fill13, cpus: 3}
