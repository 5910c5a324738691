name: a stuck gang times out by the clock of the leader, which runs fast
seed: '9310001'
hasSkew: true
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: wait, seconds: 3}
  - {kind: gang, plan: {kind: RayCluster, name: ray, role: a, head: {name: head, count: 1, minCount: 1, cpus: 0.5}, worker: {name: worker, count: 1, minCount: 1, cpus: 2}}}
  - {kind: wait, seconds: 15}
  - {kind: stick, app: ray-head}
  - {kind: rest}
