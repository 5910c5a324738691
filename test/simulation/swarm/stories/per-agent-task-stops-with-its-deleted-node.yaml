name: the only task of a service with perAgent stops when its node is deleted
seed: '1'
actions:
  - {kind: node, name: node-1, cpus: 3}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: job, name: agents, role: a, instances: 1, cpus: 0.25, spec: {perAgent: true}}
  - {kind: wait, seconds: 8}
  - {kind: nodeLeaves, name: node-1}
  - {kind: wait, seconds: 3}
