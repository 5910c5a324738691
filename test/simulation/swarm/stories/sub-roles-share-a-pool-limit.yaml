name: a sub-role has its share of its parent's limit in a pool, and not of the whole pool
seed: '1'
policy: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 0}
reference: pools
actions:
  - {kind: node, name: node-1, cpus: 2, zone: a, labels: {model: p}}
  - {kind: node, name: node-2, cpus: 2, zone: a, labels: {model: q}}
  - {kind: create, of: pool, name: model, spec: {byLabel: model}}
  - {kind: create, of: role, name: a, spec: {path: a, sharing: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 0}}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x, weight: 1}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y, weight: 2}}
  - {kind: create, of: quota, name: a, spec: {role: a, pools: [{name: model/p, limits: {cpus: 1}}]}}
  - {kind: wait, seconds: 2}
  - {kind: job, name: pinned, role: a/x, cpus: 1, instances: 2, pools: [model/p]}
  - {kind: wait, seconds: 2}
  - {kind: job, name: early, role: a/x, cpus: 1, instances: 2, pools: [model/q]}
  - {kind: wait, seconds: 4}
  - {kind: job, name: late, role: a/y, cpus: 1, instances: 3}
  - {kind: rest}
