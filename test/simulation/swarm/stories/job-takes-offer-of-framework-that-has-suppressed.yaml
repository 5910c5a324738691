name: 'recount: _ _ has had room for _ passes, but is not placed'
seed: '94001178'
lagMs: 800
failureRate: 0.05
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: node, name: node-2, cpus: 4}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 2}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 3}}
  - {kind: wait, seconds: 3}
  - {kind: framework, role: a, tier: preemptible, cpus: 1, tasks: 2, framework: {answerMs: 10000, sendsNoRequest: true, statesSize: true}}
  - {kind: job, name: small11, role: b, instances: 1, cpus: 0.5, framework: {answerMs: 10}}
  - {kind: job, name: small12, role: b, instances: 1, cpus: 1}
  - {kind: job, name: small13, role: b, instances: 3, cpus: 0.5, isAdhoc: true, runSeconds: 6, isGuest: true, owner: Spark}
  - {kind: job, name: small14, role: b, instances: 3, cpus: 1, isAdhoc: true, runSeconds: 6, isGuest: true}
  - {kind: job, name: small15, role: b, instances: 1, cpus: 1, framework: {answerMs: 10000, sendsNoRequest: true}}
  - {kind: wait, seconds: 2}
  - {kind: job, name: fill16, role: b, instances: 8, cpus: 1, isAdhoc: true}
  - {kind: wait, seconds: 20}
