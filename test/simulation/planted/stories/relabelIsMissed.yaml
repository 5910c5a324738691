name: 'shares: an allocation differs from the Pods'
seed: '8'
reference: pools
actions:
  - {kind: node, name: node-1, cpus: 2}
  - {kind: create, of: pool, name: model, spec: {byLabel: example.com/model}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 3}}
  - {kind: job, name: shop11, role: a, instances: 1, cpus: 0.25}
  - {kind: wait, seconds: 2}
  - {kind: label, of: node, name: '@to', labels: {example.com/model: r}}
