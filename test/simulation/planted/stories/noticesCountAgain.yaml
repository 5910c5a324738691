name: 'notices: notices count too many preempted Pods'
seed: '10'
hasReceivers: true
actions:
  - {kind: node, name: node-1, cpus: 4, zone: b, labels: {example.com/model: p, example.com/rack: r2}, taint: dedicated}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 3}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x, weight: 1}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y, weight: 1}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: rest}
  - {kind: job, name: fill11, role: a/y, instances: 3, cpus: 0.5, priority: 9, minAvailable: 2, spec: {}}
  - {kind: job, name: fill12, role: a/x, instances: 4, cpus: 0.5, tolerates: [dedicated], minAvailable: 3, spec: {}}
  - {kind: job, name: fill13, role: b, instances: 1, cpus: 1, tolerates: [dedicated], spec: {}}
  - {kind: rest}
  - {kind: node, name: node-2, cpus: 2, zone: a, labels: {example.com/model: r, example.com/rack: r2}}
  - {kind: rest}
  - {kind: job, name: urgent14, role: b, instances: 1, cpus: 0.5, tolerates: [dedicated], tier: production, spec: {}}
  - {kind: job, name: urgent15, role: a/x, instances: 3, cpus: 1, tier: production, spec: {}}
  - {kind: rest}
  - {kind: job, name: urgent16, role: b, instances: 1, cpus: 0.5, tier: production, spec: {}}
