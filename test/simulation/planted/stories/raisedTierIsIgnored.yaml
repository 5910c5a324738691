name: a task whose tier was raised within the limit is no victim
seed: '1'
actions:
  - {kind: node, name: node-1, cpus: 2}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: create, of: role, name: b, spec: {path: b}}
  - {kind: create, of: quota, name: a, spec: {role: a, tierLimits: [{tier: production, limits: {cpus: 2}}]}}
  - {kind: job, name: raised, role: a, instances: 2, cpus: 1}
  - {kind: rest}
  - {kind: edit, of: service, name: raised, spec: {tier: production, update: {paused: true}}}
  - {kind: wait, seconds: 120}
  - {kind: job, name: urgent, role: b, instances: 1, cpus: 1, tier: production}
  - {kind: wait, seconds: 120}
