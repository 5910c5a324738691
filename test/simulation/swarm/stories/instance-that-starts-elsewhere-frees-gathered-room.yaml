name: the room that is gathered for an instance is free once that instance starts on another node
seed: '1'
reference: sharing
actions:
  - {kind: node, name: node-1, cpus: 2}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: job, name: large, role: a, instances: 4, cpus: 1, memGi: 3, isAdhoc: true, runSeconds: 50}
  - {kind: wait, seconds: 2}
  - {kind: node, name: node-2, cpus: 2}
  - {kind: job, name: first, role: a, instances: 1, cpus: 1, memGi: 2, isAdhoc: true, priority: 1, runSeconds: 60}
  - {kind: wait, seconds: 1}
  - {kind: job, name: small, role: a, instances: 6, cpus: 1, memGi: 2, isAdhoc: true, runSeconds: 12}
  - {kind: wait, seconds: 55}
