name: a waiting guest learns that its Quota cannot be read, and not that its limit is 0
seed: '1'
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: create, of: quota, name: a, spec: {role: a, limits: {cpus: 1}}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: web, role: a, instances: 2, cpus: 1, isGuest: true}
  - {kind: wait, seconds: 3}
  - {kind: unreadable, of: quota, name: a, seconds: 30}
  - {kind: killOperator}
  - {kind: wait, seconds: 35}
