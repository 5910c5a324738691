name: 'recount: _ _ has had room for _ passes, but is not placed'
seed: '33'
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: node, name: node-2, cpus: 2}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y, weight: 3}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: create, of: quota, name: a, spec: {role: a, guarantees: {cpus: 1}}}
  - {kind: job, name: fill12, role: a/y, instances: 2, cpus: 2}
  - {kind: job, name: late18, role: b, instances: 3, cpus: 1}
  - {kind: rest}
