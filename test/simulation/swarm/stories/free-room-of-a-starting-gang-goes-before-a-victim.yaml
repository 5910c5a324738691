name: the room of a starting gang that has cost no task goes before a victim of the same rank
seed: '1'
actions:
  - {kind: node, name: node-1, cpus: 2, labels: {model: p}}
  - {kind: node, name: node-2, cpus: 2, labels: {model: q}}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: create, of: role, name: b, spec: {path: b}}
  - {kind: job, name: fill, role: a, instances: 2, cpus: 1, isAdhoc: true, nodeSelector: {model: q}}
  - {kind: wait, seconds: 5}
  - {kind: job, name: train, role: a, instances: 2, cpus: 1, isAdhoc: true, spec: {gang: {minCount: 2}}}
  - {kind: when, moment: room is gathered, event: {kind: job, name: urgent, role: b, instances: 1, cpus: 2, tier: production}}
  - {kind: rest}
