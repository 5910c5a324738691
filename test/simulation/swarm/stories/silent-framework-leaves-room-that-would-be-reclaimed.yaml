name: a framework without REQUEST is not offered room from which a waiting task would reclaim it
seed: '1'
policy: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 0}
actions:
  - {kind: node, name: node-1, cpus: 2.5}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: create, of: role, name: b, spec: {path: b}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: grower, role: b, instances: 2, cpus: 1, framework: {answerMs: 1000, sendsNoRequest: true}}
  - {kind: wait, seconds: 6}
  - {kind: job, name: web, role: a, instances: 1, cpus: 0.25, tier: production}
  - {kind: lend, millis: 2000}
  - {kind: job, name: borrower, role: a, instances: 2, cpus: 0.5, tier: revocable}
  - {kind: wait, seconds: 4}
  - {kind: job, name: batch, role: a, instances: 6, cpus: 1, isAdhoc: true, runSeconds: 3}
  - {kind: rest}
