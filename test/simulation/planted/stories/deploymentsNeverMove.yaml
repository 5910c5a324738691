name: 'due: a task does not get the room of one move'
seed: '58'
moves: true
actions:
  - {kind: node, name: node-1, cpus: 4, labels: {example.com/model: p, example.com/rack: r1}, gpus: 4}
  - {kind: node, name: node-2, cpus: 4, zone: a, labels: {example.com/model: p, example.com/rack: r2}, gpus: 4}
  - {kind: node, name: node-3, cpus: 4, zone: a, labels: {example.com/model: p, example.com/rack: r1}, gpus: 4}
  - {kind: foreignPod, name: blocker11, node: node-1, cpus: 1, gpus: 3, stopSeconds: 0}
  - {kind: foreignPod, name: blocker12, node: node-2, cpus: 1, gpus: 2, stopSeconds: 0}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: create, of: role, name: c, spec: {path: c, weight: 3}}
  - {kind: job, name: small14, role: a, instances: 4, cpus: 0.25, gpus: 1, isGuest: true, surges: true, spec: {}}
  - {kind: wait, seconds: 4}
  - {kind: delete, of: pod, name: blocker11}
  - {kind: delete, of: pod, name: blocker12}
  - {kind: job, name: large17, role: c, instances: 1, cpus: 1, gpus: 4, team: blue, spec: {update: {watchSeconds: 2, maxSurge: 1, maxPerInstanceFailures: 100, maxFailedInstances: 10000, rollbackOnFailure: false}}}
  - {kind: rest}
