name: 'shares: a task is entitled in several pools'
seed: '5'
reference: pools
actions:
  - {kind: node, name: node-2, cpus: 2, zone: b, labels: {example.com/model: p, example.com/rack: r2}, gpus: 2}
  - {kind: node, name: node-3, cpus: 2, zone: a, labels: {example.com/model: p, example.com/rack: r2}, gpus: 2}
  - {kind: node, name: node-4, cpus: 2, zone: b, labels: {example.com/model: r, example.com/rack: r1}, gpus: 2}
  - {kind: create, of: pool, name: q, spec: {selector: {example.com/model: q}}}
  - {kind: create, of: pool, name: r, spec: {selector: {example.com/model: r}, order: 2}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1, sharing: {reclaim: FairShare, afterSeconds: 3, minRunSeconds: 0}}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y, weight: 2}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 3}}
  - {kind: job, name: rival13, role: b, instances: 1, cpus: 0.5, isAdhoc: true, spec: {}}
