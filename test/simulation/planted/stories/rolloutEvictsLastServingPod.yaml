name: 'victim: a victim has no beneficiary'
seed: '984'
actions:
  - {kind: node, name: node-1, cpus: 4, gpus: 4}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: job, name: small16, role: b, instances: 1, cpus: 0.25, gpus: 1, isGuest: true}
  - {kind: wait, seconds: 1}
  - {kind: create, of: quota, name: b, spec: {role: b, pools: [{name: p, limits: {gpus: 2}}]}}
  - {kind: edit, of: quota, name: b, spec: {guarantees: null, limits: {gpus: 1}, tierLimits: null, pools: null, role: b}}
  - {kind: edit, of: service, name: small16, spec: {instances: 2}}
  - {kind: restart, name: small16}
  - {kind: wait, seconds: 40}
