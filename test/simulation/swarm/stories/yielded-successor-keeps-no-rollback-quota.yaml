name: a job keeps no quota for a rollback that its successor has yielded to the update of a peer
actions:
  - {kind: node, name: node-1, cpus: 4, zone: a}
  - {kind: node, name: node-2, cpus: 4, zone: a}
  - {kind: create, of: role, name: web, spec: {path: web, weight: 1}}
  - {kind: create, of: quota, name: web, spec: {role: web, limits: {cpus: 6}}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: slow, role: web, cpus: 1, instances: 3, stopSeconds: 60}
  - {kind: job, name: shop, role: web, cpus: 1, instances: 2}
  - {kind: job, name: batch, role: web, cpus: 1, instances: 1, isAdhoc: true}
  - {kind: wait, seconds: 6}
  - {kind: restart, name: slow}
  - {kind: wait, seconds: 2}
  - {kind: resize, name: shop, cpus: 3}
  - {kind: rest}
