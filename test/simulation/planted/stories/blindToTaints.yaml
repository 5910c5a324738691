# Without `tolerant`, the safety check for a victim without a beneficiary would end the run first.
name: 'preemption: the victims do not suffice'
seed: '1'
reference: untidy
actions:
  - {kind: node, name: node-1, cpus: 2, taint: dedicated}
  - {kind: node, name: node-2, cpus: 2}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: foreignPod, name: foreign, node: node-2, cpus: 2}
  - {kind: job, name: fill, role: a, instances: 1, cpus: 2, isAdhoc: true, tolerates: [dedicated]}
  - {kind: rest}
  - {kind: job, name: urgent, role: a, instances: 1, cpus: 2, tier: production, priority: 5}
  - {kind: job, name: tolerant, role: a, instances: 1, cpus: 2, tier: production, tolerates: [dedicated]}
  - {kind: rest}
