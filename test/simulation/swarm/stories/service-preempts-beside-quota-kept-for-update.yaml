name: a service is not hopeless because the update of another job keeps quota for a rollback
seed: '12100074'
policy: {reclaim: FairShare, afterSeconds: 3, minRunSeconds: 6}
reference: pools
actions:
  - {kind: node, name: node-1, cpus: 4, zone: b, labels: {example.com/model: p, example.com/rack: r1}}
  - {kind: node, name: node-2, cpus: 2, zone: a, labels: {example.com/model: q, example.com/rack: r2}}
  - {kind: node, name: node-3, cpus: 2, zone: a, labels: {example.com/model: q, example.com/rack: r1}}
  - {kind: node, name: node-4, cpus: 2, zone: a, labels: {example.com/model: q, example.com/rack: r2}}
  - {kind: create, of: pool, name: p, spec: {selector: {example.com/model: p}}}
  - {kind: create, of: pool, name: q, spec: {selector: {example.com/model: q}, order: 2}}
  - {kind: create, of: pool, name: r, spec: {selector: {example.com/model: r}, fallbackSeconds: 4}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1, sharing: {reclaim: Guarantee, afterSeconds: 3, minRunSeconds: 0}}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x, weight: 3}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y, weight: 1}}
  - {kind: create, of: quota, name: a, spec: {role: a, pools: [{name: q, limits: {cpus: 3}}, {name: p, limits: {cpus: 3}}]}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: fill11, role: a/y, instances: 3, cpus: 1, priority: 1, spec: {}}
  - {kind: job, name: fill12, role: a/y, instances: 3, cpus: 1, isAdhoc: true, spec: {}}
  - {kind: wait, seconds: 4}
  - {kind: restart, name: fill11}
  - {kind: wait, seconds: 1}
  - {kind: resize, name: fill11, cpus: 2}
  - {kind: job, name: urgent13, role: a/y, instances: 1, cpus: 3, tier: production, spec: {}}
  - {kind: wait, seconds: 8, until: a task is created}
  - {kind: resize, name: urgent13, cpus: 4}
  - {kind: wait, seconds: 6}
