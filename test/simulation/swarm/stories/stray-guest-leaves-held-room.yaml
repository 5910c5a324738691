name: a guest that is bound against its nomination does not take a preemptor's room again and again
seed: '2094'
strays: [rival13, rival14]
reference: pools
actions:
  - {kind: node, name: node-1, cpus: 2, labels: {example.com/model: p, example.com/rack: r2}}
  - {kind: node, name: node-2, cpus: 2, labels: {example.com/model: q, example.com/rack: r1}}
  - {kind: node, name: node-3, cpus: 4, labels: {example.com/model: q, example.com/rack: r1}}
  - {kind: create, of: pool, name: q, spec: {selector: {example.com/model: q}, order: 1}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 2}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 2}}
  - {kind: create, of: role, name: c, spec: {path: c, weight: 3}}
  - {kind: job, name: fill11, role: b, instances: 4, cpus: 1, nodeSelector: {example.com/model: p}}
  - {kind: wait, seconds: 4}
  - {kind: job, name: rival12, role: c, instances: 2, cpus: 1}
  - {kind: job, name: rival13, role: a, instances: 3, cpus: 2, tier: production, isGuest: true}
  - {kind: job, name: rival14, role: a, instances: 2, cpus: 0.5, isGuest: true}
