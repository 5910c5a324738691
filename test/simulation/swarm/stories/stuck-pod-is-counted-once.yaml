name: production preempts beside a stuck Pod whose room is held for its successor
seed: '1'
actions:
  - {kind: node, name: node-1, cpus: 4, zone: a, labels: {}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: shop, role: a, instances: 1, cpus: 2, neverStops: true, tier: production, spec: {}}
  - {kind: job, name: fill, role: a, instances: 1, cpus: 2, spec: {}}
  - {kind: rest}
  - {kind: resize, name: shop, cpus: 3}
  - {kind: wait, seconds: 150}
  - {kind: job, name: rival, role: b, instances: 1, cpus: 2, tier: production, spec: {}}
  - {kind: rest}
