# `first` evicts an instance of `shop`, and moves to node-2. The other instance of `shop` preempts for
# the reserved room that `first` leaves. In the end the role uses exactly its limit.
name: an update goes on while another job awaits the reserved room of its old task
seed: '1'
actions:
  - {kind: node, name: node-1, cpus: 2}
  - {kind: node, name: node-2, cpus: 4}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: create, of: quota, name: a, spec: {role: a, limits: {cpus: 5}}}
  - {kind: create, of: reservation, name: kept, spec: {role: a, resources: {cpus: 1}, agent: node-1}}
  - {kind: wait, seconds: 2}
  - {kind: job, name: first, role: a, instances: 1, cpus: 2, tier: production, priority: 5}
  - {kind: wait, seconds: 2}
  - {kind: job, name: shop, role: a, instances: 2, cpus: 2, tier: production}
  - {kind: job, name: batch, role: a, instances: 1, cpus: 1, tier: preemptible}
  - {kind: wait, seconds: 5}
  - {kind: resize, name: first, cpus: 3}
  - {kind: rest}
