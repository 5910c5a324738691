name: 'placement: a retry returns to the node on which it has failed'
seed: '176'
actions:
  - {kind: node, name: node-1, cpus: 4, gpus: 4}
  - {kind: node, name: node-3, cpus: 4, zone: b, labels: {example.com/model: q, example.com/rack: r2}, gpus: 4}
  - {kind: foreignPod, name: blocker11, node: node-1, cpus: 1, gpus: 3, stopSeconds: 0}
  - {kind: foreignPod, name: blocker12, node: node-2, cpus: 1, gpus: 3, stopSeconds: 0}
  - {kind: foreignPod, name: blocker13, node: node-3, cpus: 1, gpus: 2, stopSeconds: 0}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1, sharing: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 0}}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x, weight: 1}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y, weight: 3}}
  - {kind: job, name: small14, role: a/x, instances: 2, cpus: 0.25, gpus: 1, minAvailable: 2, spec: {update: {watchSeconds: 2, maxSurge: 1, maxPerInstanceFailures: 100, maxFailedInstances: 10000, rollbackOnFailure: false}}}
  - {kind: job, name: small15, role: a/y, instances: 2, cpus: 0.25, gpus: 1, priority: 9, spec: {gang: {minCount: 2, timeoutSeconds: 10, topologyKey: topology.kubernetes.io/zone}, movable: true, update: {watchSeconds: 0, maxSurge: 1, maxPerInstanceFailures: 100, maxFailedInstances: 10000, rollbackOnFailure: false}}}
  - {kind: wait, seconds: 4}
  - {kind: delete, of: pod, name: blocker11}
  - {kind: delete, of: pod, name: blocker13}
  - {kind: wait, seconds: 2}
  - {kind: nodeBreaks, name: node-3, defect: failsPrograms}
  - {kind: job, name: job16, role: a/x, instances: 2, cpus: 0.25, gpus: 1, isAdhoc: true, isGuest: true, spec: {movable: true}}
  - {kind: wait, seconds: 50}
