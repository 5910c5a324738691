name: a hold that waits behind another takes the room of an ending task at once
seed: '7700545'
moves: true
failureRate: 0.15
actions:
  - {kind: node, name: node-1, cpus: 4, zone: b, labels: {example.com/model: p, example.com/rack: r1}, gpus: 4}
  - {kind: node, name: node-2, cpus: 4, zone: a, labels: {example.com/model: p, example.com/rack: r1}, gpus: 4}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 2}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x, weight: 1}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y, weight: 2}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: create, of: quota, name: b, spec: {role: b, guarantees: {gpus: 3}, limits: {gpus: 5}}}
  - {kind: wait, seconds: 3}
  - {kind: lend, millis: 1000}
  - {kind: job, name: borrower11, role: a/y, instances: 2, cpus: 0.5, tier: revocable, spec: {}}
  - {kind: framework, role: a/y, tier: preemptible, cpus: 1, tasks: 3, framework: {answerMs: 10000}}
  - {kind: job, name: small12, role: a/y, instances: 1, cpus: 0.5, isGuest: true, surges: true, priority: 0, spec: {}, staysWhole: true}
  - {kind: job, name: small13, role: a/y, instances: 1, cpus: 0.25, gpus: 1, tier: production, isGuest: true, surges: true, priority: 0, spec: {}}
  - {kind: job, name: small14, role: a/y, instances: 3, cpus: 0.25, gpus: 1, isGuest: true, surges: true, priority: 0, spec: {}}
  - {kind: job, name: small15, role: a/y, instances: 1, cpus: 0.5, isGuest: true, surges: true, priority: 0, spec: {}}
  - {kind: job, name: small16, role: a/y, instances: 1, cpus: 0.5, isGuest: true, surges: true, priority: 0, spec: {}}
  - {kind: wait, seconds: 2}
  - {kind: job, name: fill17, role: a/y, instances: 8, cpus: 0.25, gpus: 1, isAdhoc: true, priority: 0, spec: {}}
  - {kind: wait, seconds: 20}
  - {kind: job, name: rival18, role: a/x, instances: 4, cpus: 0.25, gpus: 1, tier: production, isGuest: true, surges: true, spec: {}}
  - {kind: rest}
