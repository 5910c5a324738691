name: an update keeps its extra instance in place of an old one, so that no gang evicts for that room
seed: '96600569'
actions:
  - {kind: node, name: node-1, cpus: 1}
  - {kind: node, name: node-2, cpus: 1}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: create, of: role, name: b, spec: {path: b}}
  - {kind: job, name: shop, role: a, instances: 2, cpus: 1, tier: production,  spec: {update: {watchSeconds: 0, maxSurge: 1}}}
  - {kind: wait, seconds: 4}
  - {kind: node, name: node-3, cpus: 3}
  - {kind: resize, name: shop, cpus: 3}
  - {kind: wait, seconds: 4}
  - {kind: node, name: node-4, cpus: 2}
  - {kind: job, name: third, role: b, instances: 1, cpus: 2, isAdhoc: true, nodeSelector: {kubernetes.io/hostname: node-4}}
  - {kind: wait, seconds: 2}
  - {kind: job, name: train, role: b, instances: 2, cpus: 2, priority: 5, isAdhoc: true, spec: {gang: {minCount: 2}}}
  - {kind: wait, seconds: 32}
