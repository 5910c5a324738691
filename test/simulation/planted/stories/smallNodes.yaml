name: 'waiting: free room is not used'
seed: '0'
reference: untidy
actions:
  - {kind: node, name: node-1, cpus: 2}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: job, name: fill15, role: b, instances: 2, cpus: 1}
  - {kind: rest}
