name: 'due: a task does not get the room of one move'
seed: '8'
moves: true
actions:
  - {kind: node, name: node-1, cpus: 4, zone: b, labels: {example.com/model: p, example.com/rack: r1}, gpus: 4}
  - {kind: node, name: node-2, cpus: 4, zone: b, labels: {example.com/model: p, example.com/rack: r1}, gpus: 4}
  - {kind: node, name: node-3, cpus: 4, zone: b, labels: {example.com/model: p, example.com/rack: r1}, gpus: 4}
  - {kind: foreignPod, name: blocker11, node: node-1, cpus: 1, gpus: 2, stopSeconds: 0}
  - {kind: foreignPod, name: blocker12, node: node-2, cpus: 1, gpus: 3, stopSeconds: 0}
  - {kind: foreignPod, name: blocker13, node: node-3, cpus: 1, gpus: 3, stopSeconds: 0}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x, weight: 2}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y, weight: 3}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: small14, role: a/y, instances: 3, cpus: 0.25, gpus: 1, isGuest: true, surges: true, spec: {}}
  - {kind: job, name: small15, role: a/y, instances: 1, cpus: 0.25, gpus: 1, isGuest: true, surges: true, spec: {}}
  - {kind: wait, seconds: 4}
  - {kind: delete, of: pod, name: blocker11}
  - {kind: delete, of: pod, name: blocker12}
  - {kind: job, name: large17, role: a/y, instances: 1, cpus: 1, gpus: 4, minAvailable: 0, spec: {update: {watchSeconds: 2, maxSurge: 1, maxPerInstanceFailures: 100, maxFailedInstances: 10000, rollbackOnFailure: false}}}
  - {kind: wait, seconds: 1}
  - {kind: delete, of: service, name: mpijob16}
  - {kind: wait, seconds: 8, until: room is gathered}
  - {kind: job, name: hopeless18, role: a/x, instances: 13, cpus: 0.25, gpus: 1, isAdhoc: true, spec: {gang: {minCount: 13, timeoutSeconds: 10}}}
  - {kind: rest}
