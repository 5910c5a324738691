name: room that is gathered for a framework goes first to a waiting task that would evict its task
seed: '1'
actions:
  - {kind: node, name: node-1, cpus: 1.5}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: create, of: role, name: b, spec: {path: b}}
  - {kind: job, name: fill, role: b, instances: 6, cpus: 1, tier: production, isAdhoc: true, runSeconds: 35}
  - {kind: wait, seconds: 2}
  - {kind: job, name: spark, role: a, instances: 1, cpus: 1, tier: preemptible, framework: {answerMs: 10}}
  - {kind: wait, seconds: 2}
  - {kind: job, name: small, role: b, instances: 20, cpus: 0.5, isAdhoc: true, runSeconds: 12}
  - {kind: wait, seconds: 160}
