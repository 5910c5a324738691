name: 'quota: status.inEffect differs from the accepted spec'
seed: '14'
reference: pools
actions:
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: create, of: quota, name: a, spec: {role: a, pools: [{name: p, limits: {cpus: 2}}, {name: default, limits: {cpus: 0}}]}}
