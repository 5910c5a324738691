name: 'moves: a task moves that may not'
seed: '34'
policy: {reclaim: Guarantee, afterSeconds: 2, minRunSeconds: 6}
moves: true
actions:
  - {kind: node, name: node-1, cpus: 4, zone: a, labels: {example.com/model: p, example.com/rack: r2}, gpus: 4}
  - {kind: node, name: node-2, cpus: 4, zone: b, labels: {example.com/model: p, example.com/rack: r1}, gpus: 4}
  - {kind: node, name: node-3, cpus: 4, zone: b, labels: {example.com/model: q, example.com/rack: r2}, gpus: 4}
  - {kind: foreignPod, name: blocker11, node: node-1, cpus: 1, gpus: 3, stopSeconds: 0}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1, sharing: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 10}}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x, weight: 3, sharing: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 0}}}
  - {kind: create, of: role, name: a-x-p, spec: {path: a/x/p, weight: 3}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y, weight: 1}}
  - {kind: job, name: small14, role: a/x/p, instances: 4, cpus: 0.25, gpus: 1, isAdhoc: true, spec: {}}
  - {kind: create, of: budget, name: budget15, spec: {selector: {matchLabels: {app: small14}}, minAvailable: 3}}
  - {kind: wait, seconds: 4}
  - {kind: delete, of: pod, name: blocker11}
  - {kind: job, name: large18, role: a/y, instances: 2, cpus: 1, gpus: 4, spec: {update: {watchSeconds: 0, maxSurge: 1, maxPerInstanceFailures: 100, maxFailedInstances: 10000, rollbackOnFailure: false}}}
  - {kind: wait, seconds: 4}
