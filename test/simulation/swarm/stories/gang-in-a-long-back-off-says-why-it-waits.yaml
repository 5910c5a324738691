name: a gang says why it waits during a back-off of two minutes
seed: '1'
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: gang, plan: {kind: LeaderWorkerSet, name: serve, role: a, head: {name: head, count: 1, minCount: 1, cpus: 1}, worker: {name: worker, count: 1, minCount: 1, cpus: 1, isLate: true}}}
  - {kind: wait, seconds: 10}
  - {kind: stick, app: serve-head}
  - {kind: wait, seconds: 75}
  - {kind: stick, app: serve-head}
  - {kind: wait, seconds: 105}
  - {kind: stick, app: serve-head}
  - {kind: wait, seconds: 45}
  - {kind: rest}
