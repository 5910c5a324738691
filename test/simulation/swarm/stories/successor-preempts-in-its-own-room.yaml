name: if only one of two larger successors fits, the one that holds room there preempts
seed: '5'
actions:
  - {kind: node, name: node-1, cpus: 2}
  - {kind: node, name: node-2, cpus: 3, labels: {example.com/model: p}}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: job, name: fill, role: a, instances: 1, cpus: 1, stopSeconds: 6, nodeSelector: {example.com/model: p}}
  - {kind: rest}
  - {kind: job, name: shop, role: a, instances: 2, cpus: 2, tier: production}
  - {kind: wait, seconds: 1}
  - {kind: resize, name: shop, cpus: 3}
  - {kind: rest}
