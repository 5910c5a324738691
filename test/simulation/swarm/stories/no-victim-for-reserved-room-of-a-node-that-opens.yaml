# The Reservation is suspended while its node is frozen. A pass comes in the moment in which the node opens.
name: no task is evicted from a Reservation for another role when its node opens
seed: '1'
actions:
  - {kind: node, name: node-1, cpus: 2}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: create, of: role, name: b, spec: {path: b}}
  - {kind: create, of: reservation, name: kept, spec: {role: a, resources: {cpus: 2}, agent: node-1}}
  - {kind: wait, seconds: 2}
  - {kind: job, name: batch, role: a, instances: 2, cpus: 1, tier: preemptible}
  - {kind: wait, seconds: 3}
  - {kind: window, name: freeze, mode: Freeze, nodes: [node-1], seconds: 10}
  - {kind: wait, seconds: 3}
  - {kind: job, name: shop, role: b, instances: 1, cpus: 1, tier: production}
  - {kind: wait, seconds: 15}
