name: a move counts on the warned victims of another preemption
seed: '11801859'
policy: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 10}
moves: true
actions:
  - {kind: node, name: node-1, cpus: 8, zone: b, labels: {example.com/model: p, example.com/rack: r1}}
  - {kind: node, name: node-2, cpus: 8, zone: b, labels: {example.com/model: p, example.com/rack: r1}}
  - {kind: foreignPod, name: blocker12, node: node-1, cpus: 7, stopSeconds: 0}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1, sharing: {reclaim: FairShare, afterSeconds: 3, minRunSeconds: 10}}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x, weight: 3}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y, weight: 1}}
  - {kind: wait, seconds: 3}
  - {kind: lend, millis: 1000, actuators: {except: [node-2]}}
  - {kind: job, name: borrower11, role: a/y, instances: 2, cpus: 0.5, stopSeconds: 25, isAdhoc: true, runSeconds: 40, tier: revocable, framework: {answerMs: 1000, sendsNoRequest: true}}
  - {kind: job, name: small14, role: a/y, instances: 1, cpus: 1, minAvailable: 1, spec: {update: {watchSeconds: 0, maxSurge: 1, maxPerInstanceFailures: 100, maxFailedInstances: 10000, rollbackOnFailure: false}}}
  - {kind: job, name: small15, role: a/y, instances: 1, cpus: 1, minAvailable: 0, spec: {update: {watchSeconds: 0, maxSurge: 1, maxPerInstanceFailures: 100, maxFailedInstances: 10000, rollbackOnFailure: false}}}
  - {kind: wait, seconds: 4}
  - {kind: delete, of: pod, name: blocker12}
  - {kind: job, name: small16, role: a/y, instances: 1, cpus: 3, isAdhoc: true, runSeconds: 7, tier: preemptible, priority: 0, spec: {}}
  - {kind: job, name: small18, role: a/y, instances: 1, cpus: 3, tier: preemptible, isAdhoc: true, runSeconds: 17, framework: {answerMs: 1000, sendsNoRequest: true, statesSize: true}}
  - {kind: job, name: small19, role: a/y, instances: 12, cpus: 3, isAdhoc: true, runSeconds: 23, tier: preemptible, priority: 0, spec: {}}
  - {kind: job, name: large21, role: a/x, instances: 2, cpus: 5, isAdhoc: true, runSeconds: 25, tier: preemptible, priority: 0, spec: {gang: {minCount: 2, timeoutSeconds: 20}}}
  - {kind: wait, seconds: 70}
