name: a gang with a member outside its list of pools counts each member once
seed: '1'
policy: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 0}
reference: pools
actions:
  - {kind: node, name: node-1, cpus: 4, zone: a, labels: {model: p}}
  - {kind: node, name: node-2, cpus: 4, zone: a, labels: {model: p}}
  - {kind: create, of: pool, name: model, spec: {byLabel: model}}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: create, of: role, name: b, spec: {path: b}}
  - {kind: wait, seconds: 2}
  - {kind: job, name: gang, role: a, cpus: 1, instances: 2, pools: [model/p], spec: {gang: {minCount: 2}}}
  - {kind: wait, seconds: 6}
  - {kind: label, of: node, name: node-1, labels: {model: q}}
  - {kind: job, name: rival, role: b, cpus: 1, instances: 8}
  - {kind: rest}
