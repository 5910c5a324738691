name: 'shares: the entitlements exceed what is divided'
seed: '1'
reference: pools
actions:
  - {kind: node, name: node-1, cpus: 2, zone: b, labels: {example.com/model: p, example.com/rack: r1}}
  - {kind: node, name: node-2, cpus: 3, zone: a, labels: {example.com/model: q, example.com/rack: r1}}
  - {kind: create, of: pool, name: q, spec: {selector: {example.com/model: q}, order: -1, fallbackSeconds: 4}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 3}}
  - {kind: edit, of: quota, name: b, spec: {guarantees: null, limits: null, tierLimits: null, pools: [{name: default, guarantees: {cpus: 2}, limits: {cpus: 2}}], role: b}}
  - {kind: job, name: rival13, role: b, instances: 3, cpus: 1, nodeSelector: {example.com/model: p}, spec: {}}
  - {kind: job, name: urgent14, role: b, instances: 1, cpus: 1, tier: production, spec: {}}
