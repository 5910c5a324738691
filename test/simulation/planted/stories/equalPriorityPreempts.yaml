name: 'victim: a victim has no beneficiary'
seed: '1'
actions:
  - {kind: node, name: node-1, cpus: 2, gpus: 2}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y, weight: 3}}
  - {kind: job, name: fill14, role: a/y, instances: 3, cpus: 0.25, gpus: 1}
  - {kind: job, name: fill15, role: a/y, instances: 1, cpus: 0.5, gpus: 2, spec: {}}
  - {kind: rest}
