name: 'recount: _ the open slots of _ lack _'
seed: '2'
actions:
  - {kind: node, name: node-1, cpus: 4, zone: b, labels: {example.com/model: p, example.com/rack: r2}}
  - {kind: node, name: node-2, cpus: 3, zone: b, labels: {example.com/model: q, example.com/rack: r1}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 2}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y, weight: 1}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: job, name: fill13, role: a/y, instances: 1, cpus: 0.5, spec: {}}
  - {kind: job, name: fill14, role: b, instances: 4, cpus: 2, isAdhoc: true, runSeconds: 40, spec: {}}
  - {kind: fault, how: pause, hits: standby, seconds: 30}
  - {kind: job, name: urgent17, role: a/y, instances: 1, cpus: 2, tier: production, spec: {}}
  - {kind: rest}
