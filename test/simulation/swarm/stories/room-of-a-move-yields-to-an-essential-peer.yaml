name: the room of a move yields to a gang service of its role that is down
seed: '11800813'
policy: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 10}
namesTier: true
moves: true
actions:
  - {kind: node, name: node-1, cpus: 4, zone: a, labels: {example.com/model: p, example.com/rack: r2}}
  - {kind: node, name: node-2, cpus: 4, zone: a, labels: {example.com/model: p, example.com/rack: r1}}
  - {kind: node, name: node-3, cpus: 4, zone: b, labels: {example.com/model: r, example.com/rack: r1}}
  - {kind: foreignPod, name: blocker11, node: node-1, cpus: 3, stopSeconds: 0}
  - {kind: foreignPod, name: blocker12, node: node-2, cpus: 3, stopSeconds: 0}
  - {kind: foreignPod, name: blocker13, node: node-3, cpus: 3, stopSeconds: 0}
  - {kind: create, of: pool, name: model, spec: {byLabel: example.com/model, order: -1, fallbackSeconds: 4}}
  - {kind: create, of: pool, name: q, spec: {selector: {example.com/model: q}, order: 1}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1, sharing: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 10}}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x, weight: 1}}
  - {kind: create, of: role, name: a-x-p, spec: {path: a/x/p, weight: 1}}
  - {kind: create, of: role, name: a-x-q, spec: {path: a/x/q, weight: 2}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y, weight: 1}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 2}}
  - {kind: create, of: quota, name: a-x-p, spec: {role: a/x/p, guarantees: {cpus: 5}, pools: [{name: model/p, guarantees: {cpus: 2}}], force: true}}
  - {kind: create, of: quota, name: a, spec: {role: a, pools: [{name: model/p, guarantees: {cpus: 2}}], force: true}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: small14, role: b, instances: 3, cpus: 1, priority: 5, stopSeconds: 6, pools: [model/p], spec: {gang: {minCount: 2, timeoutSeconds: 10}, movable: true, update: {watchSeconds: 2, maxSurge: 1, maxPerInstanceFailures: 100, maxFailedInstances: 10000, rollbackOnFailure: false}}}
  - {kind: delete, of: pod, name: blocker11}
  - {kind: delete, of: pod, name: blocker12}
  - {kind: delete, of: pod, name: blocker13}
  - {kind: job, name: rival15, role: a/y, instances: 3, cpus: 1, nodeSelector: {example.com/model: p}, spec: {gang: {minCount: 3, timeoutSeconds: 20}, update: {watchSeconds: 0, maxSurge: 1, maxPerInstanceFailures: 100, maxFailedInstances: 10000, rollbackOnFailure: false}}}
  - {kind: rest}
  - {kind: edit, of: service, name: small14, spec: {instances: 4}}
  - {kind: rest}
  - {kind: job, name: large17, role: a/x/q, instances: 1, cpus: 4, nodeSelector: {example.com/model: p}, spec: {update: {watchSeconds: 0, maxSurge: 1, maxPerInstanceFailures: 100, maxFailedInstances: 10000, rollbackOnFailure: false}}}
  - {kind: node, name: node-4, cpus: 4, zone: a, labels: {example.com/model: p, example.com/rack: r1}}
  - {kind: node, name: node-5, cpus: 4, zone: a, labels: {example.com/model: q, example.com/rack: r2}}
  - {kind: nodeBreaks, name: node-4, defect: failsPrograms}
  - {kind: job, name: job18, role: a/x/q, instances: 1, cpus: 1, priority: 9, stopSeconds: 12, isAdhoc: true, runSeconds: 40, spec: {movable: true, maxRunSeconds: 60}}
  - {kind: wait, seconds: 8}
  - {kind: job, name: large19, role: a/y, instances: 2, cpus: 4, pools: [model/r, model/p], spec: {movable: false}}
  - {kind: wait, seconds: 15}
  - {kind: nodeIsRepaired, name: node-4}
  - {kind: wait, seconds: 6}
  - {kind: job, name: agents, role: b, instances: 1, cpus: 0.25, tier: production, nodeSelector: {example.com/model: p}, isAdhoc: true, runSeconds: 15, spec: {perAgent: true}}
  - {kind: rest}
