name: 'notices: notices count too few preempted Pods'
seed: '2'
hasReceivers: true
actions:
  - {kind: node, name: node-1, cpus: 3}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x, weight: 1}}
  - {kind: create, of: role, name: a-x-p, spec: {path: a/x/p, weight: 1}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 3}}
  - {kind: job, name: fill13, role: a/x/p, instances: 4, cpus: 2, memGi: 1, tolerates: [dedicated], spec: {}}
  - {kind: job, name: fill14, role: a/x/p, instances: 4, cpus: 1, memGi: 3, tolerates: [dedicated], spec: {}}
  - {kind: rest}
  - {kind: job, name: urgent17, role: b, instances: 1, cpus: 1.5, tolerates: [dedicated], tier: production, spec: {}}
  - {kind: rest}
