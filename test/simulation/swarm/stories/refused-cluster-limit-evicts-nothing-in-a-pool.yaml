name: the cluster limit of a refused Quota evicts nothing in a pool
seed: '1'
reference: pools
actions:
  - {kind: node, name: node-1, cpus: 4, labels: {example.com/model: p}}
  - {kind: create, of: pool, name: p, spec: {selector: {example.com/model: p}}}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: create, of: quota, name: a, spec: {role: a, guarantees: {cpus: 9}, limits: {cpus: 9, mem: 64Mi}}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: fill, role: a, instances: 1, cpus: 1, isAdhoc: true, spec: {}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: shop, role: a, instances: 1, cpus: 1, tier: production, spec: {}}
  - {kind: wait, seconds: 40}
