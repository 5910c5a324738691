name: a task that a stale cache puts on a deleted node is collected and replaced
seed: '9700119'
failureRate: 0.02
actions:
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: wait, seconds: 30}
  # The watch of Nodes has the latest event, so its silence is noticed last.
  - {kind: node, name: node-1, cpus: 1}
  - {kind: wait, seconds: 3}
  - {kind: fault, how: silenceWatches, hits: leader, seconds: 0}
  - {kind: nodeLeaves, name: node-1}
  - {kind: node, name: node-2, cpus: 1}
  - {kind: job, name: shop, role: a, instances: 1, cpus: 1}
  - {kind: wait, seconds: 160}
  - {kind: rest}
