name: 'outcome: a Job is stopped before its limit'
seed: '1'
actions:
  - {kind: node, name: node-1, cpus: 2}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: first, role: a, instances: 1, cpus: 2, isAdhoc: true, runSeconds: 20}
  - {kind: wait, seconds: 3}
  - {kind: limitedJob, name: limited, role: a, cpus: 1, instances: 1, seconds: 12}
  - {kind: rest}
