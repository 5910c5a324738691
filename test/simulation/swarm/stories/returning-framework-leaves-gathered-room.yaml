name: a framework that reconnects keeps no room that is gathered for another job
seed: '9239'
policy: {reclaim: Guarantee, afterSeconds: 3, minRunSeconds: 0}
reference: sharing
actions:
  - {kind: when, moment: room is gathered, afterMs: 28, event: {kind: killOperator}}
  - {kind: node, name: node-1, cpus: 2}
  - {kind: node, name: node-2, cpus: 2}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 3, sharing: {reclaim: Never, afterSeconds: 3, minRunSeconds: 0}}}
  - {kind: job, name: large13, role: a, instances: 1, cpus: 2}
  - {kind: job, name: small12, role: a, instances: 7, cpus: 1, isAdhoc: true, runSeconds: 15, framework: {answerMs: 10}}
  - {kind: wait, seconds: 2}
  - {kind: edit, of: service, name: large13, spec: {instances: 2}}
