name: the Pod of a spare task overtakes that of an essential one on the network
seed: '2'
roughness: 1
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: large, role: a, instances: 1, cpus: 4, priority: 5, isAdhoc: true, runSeconds: 40}
  - {kind: wait, seconds: 12}
  - {kind: job, name: batch, role: a, instances: 1, cpus: 1, isAdhoc: true}
  - {kind: job, name: web, role: a, instances: 1, cpus: 3}
  - {kind: wait, seconds: 3}
  - {kind: job, name: api, role: a, instances: 1, cpus: 3.5}
  - {kind: rest}
  - {kind: wait, seconds: 40}
  - {kind: rest}
