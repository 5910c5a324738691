name: 'recount: _ in the cluster''s totals, consumed of b has _ but the recount gives {}'
seed: '2'
actions:
  - {kind: node, name: node-2, cpus: 4}
  - {kind: node, name: node-3, cpus: 2}
  - {kind: node, name: node-4, cpus: 3}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x, weight: 1}}
  - {kind: create, of: role, name: a-x-p, spec: {path: a/x/p, weight: 1}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 3}}
  - {kind: foreignPod, name: foreign11, node: node-2, cpus: 0.5}
  - {kind: foreignPod, name: foreign12, node: node-3, cpus: 1}
  - {kind: job, name: fill13, role: a/x/p, instances: 4, cpus: 2, memGi: 1, tolerates: [dedicated], spec: {}}
  - {kind: job, name: fill14, role: a/x/p, instances: 4, cpus: 1, memGi: 3, tolerates: [dedicated], spec: {}}
  - {kind: rest}
  - {kind: when, moment: a preemption is intended, event: {kind: edit, of: node, name: '@held', spec: {unschedulable: true}}}
  - {kind: job, name: urgent16, role: b, instances: 1, cpus: 2, tier: production, priority: 9, memGi: 1, tolerates: [dedicated], spec: {}}
  - {kind: job, name: urgent17, role: b, instances: 1, cpus: 1.5, tolerates: [dedicated], tier: production, spec: {}}
  - {kind: rest}
