name: 'moves: a move would free too little'
seed: '24'
moves: true
actions:
  - {kind: node, name: node-1, cpus: 4, zone: a, labels: {example.com/model: p, example.com/rack: r2}, gpus: 4}
  - {kind: node, name: node-2, cpus: 4, zone: a, labels: {example.com/model: p, example.com/rack: r1}, gpus: 4}
  - {kind: node, name: node-3, cpus: 4, zone: b, labels: {example.com/model: p, example.com/rack: r1}, gpus: 4}
  - {kind: foreignPod, name: blocker11, node: node-1, cpus: 1, gpus: 3, stopSeconds: 0}
  - {kind: foreignPod, name: blocker12, node: node-2, cpus: 1, gpus: 2, stopSeconds: 0}
  - {kind: foreignPod, name: blocker13, node: node-3, cpus: 1, gpus: 3, stopSeconds: 0}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 3}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x, weight: 1}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y, weight: 1}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: create, of: quota, name: a-x, spec: {role: a/x, guarantees: {gpus: 4}}}
  - {kind: create, of: quota, name: a-y, spec: {role: a/y, guarantees: {gpus: 3}}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: small14, role: a/x, instances: 2, cpus: 0.25, gpus: 1, tier: production, minAvailable: 1, spec: {update: {watchSeconds: 2, maxSurge: 1, maxPerInstanceFailures: 100, maxFailedInstances: 10000, rollbackOnFailure: false}}}
  - {kind: job, name: small15, role: a/y, instances: 2, cpus: 0.25, gpus: 1, isGuest: true, surges: true, spec: {movable: false}}
  - {kind: wait, seconds: 4}
  - {kind: delete, of: pod, name: blocker11}
  - {kind: delete, of: pod, name: blocker12}
  - {kind: delete, of: pod, name: blocker13}
  - {kind: wait, seconds: 2}
  - {kind: job, name: large16, role: a/y, instances: 2, cpus: 1, gpus: 4, spec: {}}
  - {kind: job, name: large17, role: b, instances: 1, cpus: 0.75, gpus: 3, spec: {update: {watchSeconds: 2, maxSurge: 1, maxPerInstanceFailures: 100, maxFailedInstances: 10000, rollbackOnFailure: false}}}
  - {kind: wait, seconds: 8, until: a move begins}
  - {kind: delete, of: quota, name: a-y}
  - {kind: rest}
