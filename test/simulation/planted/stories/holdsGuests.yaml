name: 'untouched: a Pod gets or loses a finalizer'
seed: '2'
actions:
  - {kind: node, name: node-1, cpus: 2}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x, weight: 2}}
  - {kind: create, of: role, name: a-x-q, spec: {path: a/x/q, weight: 1}}
  - {kind: job, name: fill15, role: a/x/q, instances: 3, cpus: 0.5, isGuest: true}
  - {kind: rest}
