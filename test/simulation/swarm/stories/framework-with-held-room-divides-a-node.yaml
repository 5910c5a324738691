name: a slow framework with held room gets only its part of a divided node
seed: '1'
actions:
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: create, of: role, name: b, spec: {path: b}}
  - {kind: create, of: role, name: c, spec: {path: c}}
  - {kind: job, name: idler, role: c, instances: 1, cpus: 1, tier: preemptible, framework: {answerMs: 3000}}
  - {kind: node, name: node-1, cpus: 32}
  - {kind: wait, seconds: 1}
  - {kind: job, name: slow, role: a, instances: 1, cpus: 1, tier: production, framework: {answerMs: 10000}}
  - {kind: wait, seconds: 7}
  - {kind: job, name: batch, role: b, instances: 12, cpus: 1}
  - {kind: wait, seconds: 15}
