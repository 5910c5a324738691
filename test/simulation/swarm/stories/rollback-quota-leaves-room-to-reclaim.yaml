name: a job whose tasks are reclaimed in an update keeps no quota for their rollback
seed: '236'
actions:
  - {kind: node, name: node-1, cpus: 2, zone: b, labels: {example.com/model: p, example.com/rack: r1}}
  - {kind: node, name: node-2, cpus: 4, zone: a, labels: {example.com/model: q, example.com/rack: r1}}
  - {kind: node, name: node-3, cpus: 2, zone: b, labels: {example.com/model: q, example.com/rack: r1}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1, sharing: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 0}}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x, weight: 3}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y, weight: 1}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 2}}
  - {kind: create, of: quota, name: a, spec: {role: a, guarantees: {cpus: 1}}}
  - {kind: wait, seconds: 3}
  - {kind: edit, of: quota, name: a, spec: {guarantees: null, limits: {cpus: 3}, tierLimits: null, pools: null, role: a}}
  - {kind: job, name: shop11, role: a/y, instances: 1, cpus: 1, tier: production, spec: {}}
  - {kind: job, name: fill13, role: a/y, instances: 3, cpus: 0.5, spec: {}}
  - {kind: wait, seconds: 4}
  - {kind: resize, name: fill13, cpus: 1.5}
  - {kind: job, name: rival16, role: a/x, instances: 2, cpus: 1, isGuest: true, spec: {}}
  - {kind: rest}
