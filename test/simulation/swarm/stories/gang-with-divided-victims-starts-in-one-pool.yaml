name: a gang starts in one pool although a label divides the nodes of its victims
seed: '39'
actions:
  - {kind: node, name: node-1, cpus: 2, labels: {example.com/model: p}}
  - {kind: create, of: pool, name: model, spec: {byLabel: example.com/model}}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: job, name: fill, role: a, instances: 2, cpus: 2, stopSeconds: 10}
  - {kind: wait, seconds: 4}
  - {kind: node, name: node-2, cpus: 2, labels: {example.com/model: p}}
  - {kind: wait, seconds: 4}
  - {kind: job, name: gang, role: a, instances: 2, cpus: 2, isAdhoc: true, tier: production, spec: {gang: {minCount: 2}}}
  - {kind: wait, seconds: 4}
  - {kind: node, name: node-3, cpus: 2, labels: {example.com/model: q}}
  - {kind: label, of: node, name: node-1, labels: {example.com/model: q}}
  - {kind: rest}
