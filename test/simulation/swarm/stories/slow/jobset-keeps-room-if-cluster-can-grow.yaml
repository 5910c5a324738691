name: a JobSet that awaits lost Pods may keep its room for a time if the cluster can grow
seed: '1'
hasPlaceholders: true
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
