name: 'outcome: a Job runs beyond its limit'
seed: '1'
actions:
  - {kind: node, name: node-1, cpus: 2}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: wait, seconds: 3}
  - {kind: limitedJob, name: limited, role: a, cpus: 1, instances: 1, seconds: 30}
  - {kind: rest}
