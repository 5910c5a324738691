name: no stand-in stays for a successor whose pool no longer exists
seed: '223'
strays: [fill13, rival15]
reference: pools
actions:
  - {kind: node, name: node-2, cpus: 4, zone: a, labels: {example.com/model: q, example.com/rack: r1}}
  - {kind: node, name: node-3, cpus: 3, zone: a, labels: {example.com/model: p, example.com/rack: r1}}
  - {kind: node, name: node-4, cpus: 4, zone: b, labels: {example.com/model: p, example.com/rack: r1}}
  - {kind: create, of: pool, name: model, spec: {byLabel: example.com/model, order: 2}}
  - {kind: create, of: pool, name: q, spec: {selector: {example.com/model: q}}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 3}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 3}}
  - {kind: create, of: role, name: c, spec: {path: c, weight: 3}}
  - {kind: job, name: fill12, role: b, instances: 1, cpus: 1, priority: 9, pools: [model/p], isAdhoc: true, spec: {}}
  - {kind: job, name: fill13, role: c, instances: 3, cpus: 1, tier: production, priority: 5, pools: [model/p], isGuest: true, spec: {}}
  - {kind: wait, seconds: 4}
  - {kind: create, of: pool, name: p, spec: {selector: {example.com/model: p}}}
  - {kind: restart, name: fill13}
