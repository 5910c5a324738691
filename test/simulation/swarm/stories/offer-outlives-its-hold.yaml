name: an offer keeps its room from a waiting task after its hold has ended
seed: '96000263'
policy: {reclaim: FairShare, afterSeconds: 30, minRunSeconds: 300}
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1, sharing: {reclaim: FairShare, afterSeconds: 30, minRunSeconds: 300}}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y, weight: 3}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 3}}
  - {kind: framework, role: a/y, tier: preemptible, cpus: 1, tasks: 3, framework: {answerMs: 10}}
  - {kind: job, name: small11, role: a/y, instances: 1, cpus: 0.5, isAdhoc: true, runSeconds: 6}
  - {kind: job, name: small12, role: a/y, instances: 3, cpus: 0.5}
  - {kind: wait, seconds: 2}
  - {kind: job, name: fill13, role: a/y, instances: 4, cpus: 1, framework: {answerMs: 10000}}
  - {kind: job, name: rival14, role: b, instances: 2, cpus: 1, framework: {answerMs: 10000, sendsNoRequest: true}}
  - {kind: wait, seconds: 325}
