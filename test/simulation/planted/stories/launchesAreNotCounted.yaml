name: 'recount: _ the limit of {"role":"a"} has _ but the recount gives _'
seed: '0'
hasStandby: true
actions:
  - {kind: node, name: node-1, cpus: 2}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 3}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x, weight: 2}}
  - {kind: create, of: quota, name: a, spec: {role: a, limits: {cpus: 2}}}
  - {kind: job, name: fill11, role: a/x, instances: 2, cpus: 1}
  - {kind: wait, seconds: 4}
