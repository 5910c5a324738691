name: a gang may start in part if the node of a late member closes after the last check of its places
seed: '1'
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: node, name: node-2, cpus: 4}
  - {kind: node, name: node-3, cpus: 4}
  - {kind: create, of: role, name: b, spec: {path: b}}
  - {kind: wait, seconds: 3}
  - {kind: gang, plan: {kind: LeaderWorkerSet, name: train, role: b, head: {name: head, count: 1, minCount: 1, cpus: 3}, worker: {name: worker, count: 2, minCount: 2, cpus: 4, isLate: true}}}
  - {kind: wait, seconds: 2}
  - {kind: window, name: repair, mode: Drain, nodes: [node-2], seconds: 36000}
  - {kind: wait, seconds: 13}
