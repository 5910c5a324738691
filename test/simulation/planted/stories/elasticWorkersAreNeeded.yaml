name: 'due: a gang does not get free room'
seed: '40'
actions:
  - {kind: node, name: node-1, cpus: 4, zone: a, labels: {example.com/model: p, example.com/rack: r1}, gpus: 4}
  - {kind: node, name: node-2, cpus: 4, zone: a, labels: {example.com/model: p, example.com/rack: r1}, gpus: 4}
  - {kind: node, name: node-3, cpus: 4, zone: b, labels: {example.com/model: p, example.com/rack: r1}, gpus: 4}
  - {kind: node, name: node-4, cpus: 4, zone: b, labels: {example.com/model: q, example.com/rack: r2}, gpus: 4}
  - {kind: foreignPod, name: blocker11, node: node-1, cpus: 1, gpus: 3, stopSeconds: 0}
  - {kind: foreignPod, name: blocker12, node: node-2, cpus: 1, gpus: 3, stopSeconds: 0}
  - {kind: foreignPod, name: blocker13, node: node-3, cpus: 1, gpus: 3, stopSeconds: 0}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 3}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x, weight: 1, sharing: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 10}}}
  - {kind: create, of: role, name: a-x-p, spec: {path: a/x/p, weight: 1}}
  - {kind: create, of: role, name: a-x-q, spec: {path: a/x/q, weight: 1}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: small15, role: b, instances: 3, cpus: 0.25, gpus: 1, team: blue, isAdhoc: true, spec: {movable: true}}
  - {kind: job, name: small16, role: a/x/p, instances: 1, cpus: 0.25, gpus: 1, team: blue, isAdhoc: true, isGuest: true, spec: {movable: true}}
  - {kind: create, of: budget, name: budget17, spec: {selector: {matchLabels: {team: blue}}, minAvailable: 3}}
  - {kind: wait, seconds: 4}
  - {kind: delete, of: pod, name: blocker11}
  - {kind: delete, of: pod, name: blocker12}
  - {kind: delete, of: pod, name: blocker13}
  - {kind: delete, of: pod, name: blocker14}
  - {kind: wait, seconds: 2}
  - {kind: gang, plan: {kind: RayCluster, name: raycluster18, role: a/x/q, head: {name: head, count: 1, minCount: 1, cpus: 0.25, gpus: 1}, worker: {name: worker, count: 4, minCount: 2, cpus: 0.75, gpus: 3}, tier: production, needsOneRack: true}}
  - {kind: wait, seconds: 4}
  - {kind: gang, plan: {kind: MPIJob, name: mpijob19, role: b, head: {name: head, count: 1, minCount: 1, cpus: 0.25, gpus: 1, isLate: true}, worker: {name: worker, count: 2, minCount: 2, cpus: 1, gpus: 4}}}
  - {kind: rest}
