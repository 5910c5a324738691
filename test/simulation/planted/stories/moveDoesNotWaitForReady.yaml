name: 'moves: a ServiceJob loses a ready instance to a move'
seed: '10'
moves: true
actions:
  - {kind: node, name: node-1, cpus: 4, zone: b, labels: {example.com/model: p, example.com/rack: r1}, gpus: 4}
  - {kind: node, name: node-2, cpus: 4, zone: b, labels: {example.com/model: p, example.com/rack: r1}, gpus: 4}
  - {kind: node, name: node-3, cpus: 4, zone: b, labels: {example.com/model: p, example.com/rack: r2}, gpus: 4}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 2, sharing: {reclaim: Never, afterSeconds: 2, minRunSeconds: 6}}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x, weight: 2, sharing: {reclaim: Never, afterSeconds: 3, minRunSeconds: 6}}}
  - {kind: create, of: role, name: a-x-p, spec: {path: a/x/p, weight: 1}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: job, name: small14, role: b, instances: 3, cpus: 0.25, gpus: 1, spec: {update: {watchSeconds: 2, maxSurge: 1, maxPerInstanceFailures: 100, maxFailedInstances: 10000, rollbackOnFailure: false}}}
  - {kind: job, name: small15, role: b, instances: 2, cpus: 0.25, gpus: 1, isGuest: true, surges: true, spec: {}}
  - {kind: wait, seconds: 4}
  - {kind: job, name: large17, role: a/x/p, instances: 2, cpus: 0.75, gpus: 3, isGuest: true, surges: true, spec: {}}
  - {kind: rest}
