name: a new leader keeps gathered room that awaits a task of a framework, although it has seen none of its tasks finish
seed: '12100133'
policy: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 10}
reference: sharing
actions:
  - {kind: when, moment: room is gathered, afterMs: 0, event: {kind: killOperator}}
  - {kind: node, name: node-1, cpus: 2, zone: a, labels: {example.com/model: p, example.com/rack: r2}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: small11, role: b, instances: 1, cpus: 1, isAdhoc: true, runSeconds: 52, tier: preemptible, framework: {answerMs: 10000}}
  - {kind: job, name: small12, role: b, instances: 4, cpus: 1, isAdhoc: true, runSeconds: 17, tier: preemptible, framework: {answerMs: 1000, sendsNoRequest: true, statesSize: true}}
  - {kind: wait, seconds: 2}
  - {kind: job, name: large13, role: a, instances: 2, cpus: 1, spec: {gang: {minCount: 2, timeoutSeconds: 20}}}
  - {kind: wait, seconds: 34}
  - {kind: wait, seconds: 46}
