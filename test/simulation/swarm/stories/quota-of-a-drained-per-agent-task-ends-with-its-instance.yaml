name: the quota of a drained perAgent task is no longer promised once the status drops its instance
seed: '1'
lagMs: 20
actions:
  - {kind: node, name: node-1, cpus: 2}
  - {kind: node, name: node-2, cpus: 2}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: create, of: quota, name: a, spec: {role: a, limits: {cpus: 3}}}
  - {kind: job, name: agents, role: a, instances: 1, cpus: 1, spec: {perAgent: true}}
  - {kind: wait, seconds: 15}
  - {kind: restart, name: agents}
  - {kind: drain, name: node-1}
  - {kind: wait, seconds: 8}
