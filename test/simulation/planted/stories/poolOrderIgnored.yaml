name: 'pools: a task skips an earlier pool'
seed: '7'
reference: pools
actions:
  - {kind: node, name: node-1, cpus: 2}
  - {kind: node, name: node-2, cpus: 2}
  - {kind: node, name: node-3, cpus: 4, labels: {example.com/model: p, example.com/rack: r1}}
  - {kind: create, of: pool, name: p, spec: {selector: {example.com/model: p}, order: 1, fallbackSeconds: 4}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: wait, seconds: 4}
  - {kind: job, name: rival13, role: b, instances: 3, cpus: 1}
