name: "due: a task does not get free room"
seed: '7900223'
actions:
  - {kind: node, name: node-1, cpus: 3}
  - {kind: node, name: node-2, cpus: 2}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: wait, seconds: 3}
  - {kind: gang, plan: {kind: JobSet, name: train, role: a, head: {name: head, count: 1, minCount: 1, cpus: 3}, worker: {name: worker, count: 2, minCount: 2, cpus: 1}}}
  - {kind: rest}
  - {kind: job, name: rival, role: a, instances: 1, cpus: 2, isAdhoc: true, runSeconds: 6}
  - {kind: nodeDies, name: node-2}
  - {kind: rest}
