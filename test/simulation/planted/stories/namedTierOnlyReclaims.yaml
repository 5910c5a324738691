name: 'due: a framework does not get the room of victims'
seed: '1'
actions:
  - {kind: node, name: node-1, cpus: 2}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: create, of: role, name: b, spec: {path: b}}
  - {kind: job, name: fill, role: a, instances: 2, cpus: 1}
  - {kind: rest}
  - {kind: job, name: urgent, role: b, instances: 2, cpus: 1, tier: production, framework: {answerMs: 3000}}
  - {kind: rest}
