name: 'moves: a task moves that may not'
seed: '362'
moves: true
actions:
  - {kind: node, name: node-1, cpus: 4, zone: b, labels: {example.com/model: p, example.com/rack: r1}, gpus: 4}
  - {kind: node, name: node-2, cpus: 4, zone: a, labels: {example.com/model: p, example.com/rack: r1}, gpus: 4}
  - {kind: node, name: node-3, cpus: 4, zone: a, labels: {example.com/model: p, example.com/rack: r1}, gpus: 4}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: create, of: role, name: c, spec: {path: c, weight: 1}}
  - {kind: job, name: small14, role: c, instances: 3, cpus: 0.25, gpus: 1, minAvailable: 2, spec: {movable: false, update: {watchSeconds: 2, maxSurge: 1, maxPerInstanceFailures: 100, maxFailedInstances: 10000, rollbackOnFailure: false}}}
  - {kind: wait, seconds: 4}
  - {kind: delete, of: pod, name: blocker11}
  - {kind: delete, of: pod, name: blocker12}
  - {kind: gang, plan: {kind: MPIJob, name: mpijob15, role: a, head: {name: head, count: 1, minCount: 1, cpus: 3, nodeSelector: {example.com/model: p}, isLate: true}, worker: {name: worker, count: 2, minCount: 2, cpus: 1, gpus: 4}}}
  - {kind: node, name: node-4, cpus: 3, zone: a, labels: {example.com/model: p, example.com/rack: r2}, gpus: 3}
  - {kind: rest}
