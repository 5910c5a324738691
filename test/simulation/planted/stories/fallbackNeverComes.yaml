name: 'due: a job does not get free room'
seed: '35'
reference: pools
actions:
  - {kind: node, name: node-3, cpus: 4, labels: {example.com/model: r, example.com/rack: r2}}
  - {kind: create, of: pool, name: model, spec: {byLabel: example.com/model, order: 2, fallbackSeconds: 4}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1, sharing: {reclaim: Guarantee, afterSeconds: 2, minRunSeconds: 6}}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x, weight: 1}}
  - {kind: job, name: fill11, role: a/x, instances: 4, cpus: 1, pools: [model/p, model/r]}
