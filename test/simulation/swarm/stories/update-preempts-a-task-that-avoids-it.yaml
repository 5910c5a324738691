name: an update preempts the task whose anti-affinity keeps its successor off a node
seed: '10600135'
actions:
  - {kind: node, name: node-1, cpus: 3}
  - {kind: node, name: node-2, cpus: 4, gpus: 4}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y, weight: 1}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: job, name: shop11, role: a/y, instances: 1, cpus: 0.5, tier: production, avoids: {app: shop11, per: host}}
  - {kind: job, name: fill13, role: b, instances: 1, cpus: 0.25, avoids: {app: shop11, per: host}}
  - {kind: wait, seconds: 8}
  - {kind: resize, name: shop11, cpus: 0.5, gpus: 3}
  - {kind: rest}
