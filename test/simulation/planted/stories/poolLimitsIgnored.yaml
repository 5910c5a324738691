name: 'recount: _ _ has had room for _ passes, but is not placed'
seed: '14'
reference: pools
actions:
  - {kind: node, name: node-1, cpus: 3}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y, weight: 1}}
  - {kind: create, of: quota, name: a, spec: {role: a, pools: [{name: p, limits: {cpus: 4}}, {name: default, limits: {cpus: 2}}]}}
  - {kind: job, name: fill11, role: a/y, instances: 4, cpus: 1}
