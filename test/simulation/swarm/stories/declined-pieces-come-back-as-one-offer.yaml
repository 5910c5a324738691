name: a slow framework that declines two pieces of a node gets them as one offer
seed: '1'
actions:
  - {kind: node, name: node-1, cpus: 2}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: create, of: role, name: b, spec: {path: b}}
  - {kind: job, name: web, role: a, instances: 1, cpus: 1}
  - {kind: rest}
  - {kind: job, name: slow, role: b, instances: 1, cpus: 2, framework: {answerMs: 10000, sendsNoRequest: true}}
  - {kind: wait, seconds: 8}
  - {kind: delete, of: service, name: web}
  - {kind: rest}
