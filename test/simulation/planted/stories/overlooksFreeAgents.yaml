name: 'recount: _ _ has had room for _ passes, but is not placed'
seed: '0'
reference: untidy
actions:
  - {kind: node, name: node-1, cpus: 2}
  - {kind: node, name: node-2, cpus: 4}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: job, name: fill15, role: b, instances: 2, cpus: 1, avoids: {app: fill15, per: host}}
  - {kind: rest}
