name: 'reclaim: an entitled task is reclaimed although borrowed tasks would have sufficed'
seed: '31'
reference: sharing
actions:
  - {kind: node, name: node-1, cpus: 3, zone: a, labels: {example.com/model: p, example.com/rack: r2}}
  - {kind: node, name: node-2, cpus: 4, zone: a, labels: {example.com/model: q, example.com/rack: r2}}
  - {kind: node, name: node-3, cpus: 3, zone: b, labels: {example.com/model: r, example.com/rack: r2}}
  - {kind: node, name: node-4, cpus: 2, zone: a, labels: {example.com/model: q, example.com/rack: r1}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1, sharing: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 3}}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x, weight: 2}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y, weight: 2}}
  - {kind: job, name: fill11, role: a/x, instances: 2, cpus: 1.5, spec: {}}
  - {kind: job, name: fill12, role: a/x, instances: 2, cpus: 1, priority: 1, isAdhoc: true, runSeconds: 40, spec: {}}
  - {kind: job, name: fill13, role: a/x, instances: 2, cpus: 1.5, spec: {}}
  - {kind: job, name: fill14, role: a/x, instances: 2, cpus: 2, isAdhoc: true, runSeconds: 40, spec: {}}
  - {kind: wait, seconds: 4}
  - {kind: create, of: quota, name: a-y, spec: {role: a/y, limits: {cpus: 7}}}
  - {kind: wait, seconds: 2}
  - {kind: edit, of: quota, name: a-y, spec: {guarantees: {cpus: 2}, limits: {cpus: 4}, tierLimits: null, pools: null, role: a/y}}
  - {kind: job, name: rival15, role: a/y, instances: 1, cpus: 1, spec: {}}
