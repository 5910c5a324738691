name: a parent loses the room of its children when the GPUs of their node are quarantined after its start
seed: '12100121'
moves: true
actions:
  - {kind: node, name: node-1, cpus: 4, zone: b, labels: {example.com/model: p, example.com/rack: r1}, gpus: 4}
  - {kind: node, name: node-2, cpus: 4, zone: a, labels: {example.com/model: p, example.com/rack: r2}, gpus: 4}
  - {kind: node, name: node-3, cpus: 4, zone: a, labels: {example.com/model: q, example.com/rack: r1}}
  - {kind: foreignPod, name: blocker11, node: node-1, cpus: 1, gpus: 3, stopSeconds: 0}
  - {kind: foreignPod, name: blocker12, node: node-2, cpus: 1, gpus: 3, stopSeconds: 0}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: create, of: role, name: c, spec: {path: c, weight: 1}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: small13, role: b, instances: 2, cpus: 0.25, gpus: 1, isAdhoc: true, spec: {}}
  - {kind: wait, seconds: 4}
  - {kind: delete, of: pod, name: blocker11}
  - {kind: delete, of: pod, name: blocker12}
  - {kind: wait, seconds: 2}
  - {kind: gang, plan: {kind: JobSet, name: jobset14, role: a, head: {name: head, count: 1, minCount: 1, cpus: 0.25, gpus: 1}, worker: {name: worker, count: 2, minCount: 2, cpus: 1, gpus: 4}, tier: production}}
  - {kind: wait, seconds: 4}
  - {kind: node, name: node-4, cpus: 4, zone: a, labels: {example.com/model: q, example.com/rack: r1}, gpus: 4}
  - {kind: node, name: node-5, cpus: 4, zone: a, labels: {example.com/model: q, example.com/rack: r1}, gpus: 4}
  - {kind: nodeBreaks, name: node-4, defect: rejectsPods}
  - {kind: job, name: job15, role: c, instances: 1, cpus: 0.25, gpus: 1, isAdhoc: true, isGuest: true, spec: {movable: true}}
  - {kind: wait, seconds: 8}
  - {kind: gang, plan: {kind: children, name: children16, role: b, head: {name: head, count: 1, minCount: 1, cpus: 3}, worker: {name: worker, count: 3, minCount: 2, cpus: 0.5, gpus: 2, isLate: true}, tier: production, needsOneRack: true}}
  - {kind: wait, seconds: 15}
