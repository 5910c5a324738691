name: 'quota: a tier passes its limit'
seed: '8'
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 3}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x, weight: 1}}
  - {kind: create, of: role, name: a-x-p, spec: {path: a/x/p, weight: 1}}
  - {kind: create, of: quota, name: a-x-p, spec: {role: a/x/p, tierLimits: [{tier: preemptible, limits: {cpus: 3}}], force: true}}
  - {kind: job, name: fill11, role: a/x/p, instances: 3, cpus: 2}
  - {kind: rest}
