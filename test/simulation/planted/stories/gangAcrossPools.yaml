name: 'pools: a gang spans several pools'
seed: '18'
reference: pools
actions:
  - {kind: node, name: node-1, cpus: 2}
  - {kind: node, name: node-2, cpus: 2, labels: {example.com/model: r, example.com/rack: r2}}
  - {kind: create, of: pool, name: model, spec: {byLabel: example.com/model, order: 2}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 3}}
  - {kind: job, name: fill11, role: a, instances: 3, cpus: 1, spec: {gang: {minCount: 2, timeoutSeconds: 20}}}
