name: a report counts only the spare tasks that may leave together
seed: '7101'
reference: untidy
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 3}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x, weight: 1}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: foreignPod, name: foreign11, node: node-1, cpus: 1.5}
  - {kind: job, name: fill12, role: b, instances: 3, cpus: 0.5, tier: production}
  - {kind: job, name: fill13, role: a/x, instances: 4, cpus: 0.5}
  - {kind: job, name: fill14, role: a/x, instances: 1, cpus: 1}
  - {kind: rest}
