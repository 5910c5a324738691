name: 'preemption: a victim is not allowed'
seed: '0'
reference: untidy
actions:
  - {kind: node, name: node-1, cpus: 2}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: create, of: role, name: c, spec: {path: c, weight: 1, preemption: {enabled: false}}}
  - {kind: job, name: fill13, role: a, instances: 4, cpus: 1}
  - {kind: job, name: fill14, role: c, instances: 1, cpus: 1}
  - {kind: rest}
  - {kind: job, name: urgent16, role: c, instances: 1, cpus: 2, tier: production, spec: {}}
  - {kind: rest}
