name: a scale-down gives up the instance that has no task
seed: '1'
actions:
  - {kind: node, name: node-1, cpus: 2}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: job, name: web, role: a, instances: 3, cpus: 1, minAvailable: 2}
  - {kind: wait, seconds: 10}
  - {kind: edit, of: service, name: web, spec: {instances: 2}}
  - {kind: wait, seconds: 5}
