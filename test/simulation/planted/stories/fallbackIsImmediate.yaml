name: 'pools: a task falls back to a later pool too early'
seed: '35'
reference: pools
actions:
  - {kind: node, name: node-1, cpus: 2, labels: {example.com/model: p, example.com/rack: r1}}
  - {kind: node, name: node-3, cpus: 4, labels: {example.com/model: r, example.com/rack: r2}}
  - {kind: create, of: pool, name: model, spec: {byLabel: example.com/model, order: 2, fallbackSeconds: 4}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1, sharing: {reclaim: Guarantee, afterSeconds: 2, minRunSeconds: 6}}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x, weight: 1}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 2}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: fill11, role: a/x, instances: 4, cpus: 1, pools: [model/p, model/r], spec: {}}
  - {kind: job, name: fill12, role: b, instances: 1, cpus: 1.5, tier: production, nodeSelector: {example.com/model: p}, isGuest: true, spec: {}}
