name: held room that has cost no task goes before a victim of the same rank
seed: '1'
actions:
  - {kind: node, name: node-1, cpus: 3}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: job, name: fill, role: a, instances: 2, cpus: 1, isAdhoc: true, spec: {}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: large, role: a, instances: 1, cpus: 2, isAdhoc: true, framework: {answerMs: 10000}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: slow, role: a, instances: 1, cpus: 1, isAdhoc: true, framework: {answerMs: 10000}}
  - {kind: wait, seconds: 4}
  - {kind: job, name: urgent, role: a, instances: 1, cpus: 1, tier: production, spec: {}}
  - {kind: rest}
