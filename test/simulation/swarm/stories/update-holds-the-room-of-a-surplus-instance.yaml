name: a production update holds the room of an instance that its job stops, before a gang evicts for it
seed: '96600569'
actions:
  - {kind: node, name: node-1, cpus: 4, labels: {model: q}}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: create, of: role, name: b, spec: {path: b}}
  - {kind: job, name: shop, role: a, instances: 2, cpus: 1, tier: production, stopSeconds: 4, nodeSelector: {model: q}, spec: {update: {watchSeconds: 0, maxSurge: 1}}}
  - {kind: wait, seconds: 4}
  - {kind: resize, name: shop, cpus: 2}
  - {kind: wait, seconds: 4}
  - {kind: node, name: node-2, cpus: 1}
  - {kind: job, name: third, role: b, instances: 1, cpus: 1, isAdhoc: true, stopSeconds: 8}
  - {kind: wait, seconds: 2}
  - {kind: job, name: train, role: b, instances: 2, cpus: 1, priority: 5, isAdhoc: true, spec: {gang: {minCount: 2}}}
  - {kind: wait, seconds: 38}
