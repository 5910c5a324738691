name: a cluster's guarantee serves a task whose guarantee in a pool is occupied by production
seed: '10820485'
policy: {reclaim: Guarantee, afterSeconds: 3, minRunSeconds: 0}
actions:
  - {kind: node, name: node-1, cpus: 3}
  - {kind: node, name: node-2, cpus: 2, labels: {example.com/model: q, example.com/rack: r1}}
  - {kind: node, name: node-3, cpus: 4, taint: dedicated}
  - {kind: create, of: pool, name: model, spec: {byLabel: example.com/model, order: 2}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: create, of: quota, name: b, spec: {role: b, pools: [{name: model/q, guarantees: {cpus: 1}}, {name: model/p, guarantees: {cpus: 2}}]}}
  - {kind: job, name: fill11, role: a, instances: 4, cpus: 1.5, tier: production, pools: [model/q, model/p]}
  - {kind: job, name: fill12, role: a, instances: 1, cpus: 1.5}
  - {kind: edit, of: quota, name: b, spec: {guarantees: {cpus: 2}, limits: null, tierLimits: null, pools: null, role: b}}
  - {kind: rest}
  - {kind: edit, of: quota, name: b, spec: {guarantees: {cpus: 6}, limits: null, tierLimits: null, pools: [{name: model/q, guarantees: {cpus: 2}}, {name: model/p, guarantees: {cpus: 1}}], role: b}}
  - {kind: job, name: rival15, role: b, instances: 2, cpus: 1}
  - {kind: rest}
