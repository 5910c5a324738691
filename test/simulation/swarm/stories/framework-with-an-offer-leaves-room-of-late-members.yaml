name: a framework with an open offer that fits leaves the room of the late members of a gang
seed: '92001434'
policy: {reclaim: FairShare, afterSeconds: 30, minRunSeconds: 300}
actions:
  - {kind: node, name: node-1, cpus: 4, labels: {example.com/rack: r2}}
  - {kind: node, name: node-2, cpus: 4, labels: {example.com/rack: r1}}
  - {kind: node, name: node-3, cpus: 4, labels: {example.com/rack: r2}}
  - {kind: foreignPod, name: blocker1, node: node-1, cpus: 3, stopSeconds: 0}
  - {kind: foreignPod, name: blocker2, node: node-2, cpus: 2, stopSeconds: 0}
  - {kind: foreignPod, name: blocker3, node: node-3, cpus: 3, stopSeconds: 0}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 2}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: create, of: quota, name: b, spec: {role: b, guarantees: {cpus: 5}}}
  - {kind: create, of: reservation, name: kept, spec: {role: b, resources: {cpus: 2, mem: 1Gi}, agent: node-1}}
  - {kind: wait, seconds: 7}
  - {kind: job, name: grower, role: b, tier: production, cpus: 1, instances: 3, framework: {answerMs: 10000, omitsTier: true}}
  - {kind: job, name: small, role: a, instances: 4, cpus: 1}
  - {kind: wait, seconds: 4}
  - {kind: delete, of: pod, name: blocker1}
  - {kind: delete, of: pod, name: blocker2}
  - {kind: delete, of: pod, name: blocker3}
  - {kind: wait, seconds: 2}
  - {kind: gang, plan: {kind: LeaderWorkerSet, name: lws, role: a, head: {name: head, count: 1, minCount: 1, cpus: 0.5}, worker: {name: worker, count: 2, minCount: 2, cpus: 2, isLate: true}, tier: production, needsOneRack: true}}
  - {kind: rest}
