name: the cluster comes to rest although a new leader ends its watch of Jobs at once
seed: '1'
hasStandby: true
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: wait, seconds: 3}
  - {kind: limitedJob, name: limited, role: a, cpus: 1, instances: 2, seconds: 12}
  - {kind: wait, seconds: 8}
  - {kind: killOperator}
  - {kind: wait, seconds: 30}
  - {kind: rest}
