name: 'quota: a role passes its limit'
seed: '3'
reference: sharing
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: node, name: node-2, cpus: 4}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: create, of: quota, name: b, spec: {role: b, limits: {cpus: 5}}}
  - {kind: job, name: fill12, role: b, instances: 4, cpus: 2}
