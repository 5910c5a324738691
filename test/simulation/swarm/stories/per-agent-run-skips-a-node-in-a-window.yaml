name: a batch job with perAgent skips a node whose window lasts longer than the run
seed: '1'
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: node, name: node-2, cpus: 4}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: wait, seconds: 2}
  - {kind: window, name: repair, mode: Drain, nodes: [node-1], seconds: 30}
  - {kind: job, name: agents, role: a, instances: 1, cpus: 0.25, isAdhoc: true, runSeconds: 6, spec: {perAgent: true}}
  - {kind: rest}
