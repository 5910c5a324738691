name: an old Pod that a rollout is about to drop preempts nothing
seed: '225'
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: node, name: node-2, cpus: 2}
  - {kind: node, name: node-3, cpus: 2}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 3}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 2}}
  - {kind: create, of: role, name: c, spec: {path: c, weight: 2}}
  - {kind: framework, role: a, tier: preemptible, cpus: 1, tasks: 3, framework: {answerMs: 3000}}
  - {kind: job, name: shop11, role: c, instances: 1, cpus: 1}
  - {kind: job, name: legacy12, role: c, instances: 1, cpus: 1}
  - {kind: job, name: fill13, role: a, instances: 3, cpus: 1, priority: 1, isGuest: true}
  - {kind: job, name: fill14, role: b, instances: 3, cpus: 1}
  - {kind: wait, seconds: 4}
  - {kind: delete, of: service, name: shop11}
  - {kind: resize, name: fill13, cpus: 2}
  - {kind: rest}
