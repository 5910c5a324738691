name: a service grows beside the only Pod of another
seed: '1'
actions:
  - {kind: node, name: node-1, cpus: 4, zone: a, labels: {}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: web, role: a, instances: 3, cpus: 1, spec: {}}
  - {kind: job, name: shop, role: a, instances: 1, cpus: 1, spec: {}}
  - {kind: rest}
  - {kind: resize, name: web, cpus: 2}
  - {kind: wait, seconds: 60}
