name: 'instance: a task is doubled'
seed: '1'
actions:
  - {kind: create, of: role, name: ops, spec: {path: ops}}
  - {kind: job, name: errand12, role: ops, cpus: 0.025, instances: 3}
  - {kind: node, name: node-guests, cpus: 0.375}
  - {kind: wait, seconds: 4}
  - {kind: deleteYoungest}
  - {kind: wait, seconds: 8, until: a preemption is intended}
