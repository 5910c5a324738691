name: a framework that has lost a task to reclaim borrows only after the entitled tasks
seed: '1'
policy: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 10}
actions:
  - {kind: node, name: node-1, cpus: 4, gpus: 3}
  - {kind: node, name: node-2, cpus: 4, gpus: 3}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: create, of: role, name: b, spec: {path: b}}
  - {kind: job, name: borrower, role: a, instances: 2, cpus: 0.25, gpus: 2, framework: {answerMs: 10}}
  - {kind: job, name: builds, role: b, instances: 6, cpus: 1}
  - {kind: wait, seconds: 10}
  - {kind: job, name: batch, role: b, instances: 8, cpus: 0.25, gpus: 2, isAdhoc: true, runSeconds: 5}
  - {kind: rest}
