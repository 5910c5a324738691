name: 'recount: _ the obstacle of ServiceJob/apps/waiter is room, but the operator has limit'
seed: '1'
actions:
  - {kind: node, name: node-1, cpus: 2}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: create, of: role, name: b, spec: {path: b}}
  - {kind: create, of: quota, name: a, spec: {role: a, limits: {cpus: 2}}}
  - {kind: job, name: holder, role: a, instances: 1, cpus: 1}
  - {kind: job, name: other, role: b, instances: 1, cpus: 1}
  - {kind: wait, seconds: 4}
  - {kind: job, name: waiter, role: a, instances: 1, cpus: 2}
  - {kind: wait, seconds: 4}
  - {kind: delete, of: service, name: holder}
  - {kind: wait, seconds: 15}
