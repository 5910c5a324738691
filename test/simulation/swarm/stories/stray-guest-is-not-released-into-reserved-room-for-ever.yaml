name: a guest that is always bound outside its reserved room is not released and evicted for ever
seed: '192'
strays: [fill18]
actions:
  - {kind: node, name: node-4, cpus: 4}
  - {kind: node, name: node-11, cpus: 2}
  - {kind: node, name: node-12, cpus: 2, zone: b}
  - {kind: create, of: pool, name: p, spec: {selector: {example.com/model: p}, order: 1}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x, weight: 1}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y, weight: 1}}
  - {kind: create, of: quota, name: a, spec: {role: a, pools: [{name: default, limits: {cpus: 3}}, {name: p, limits: {cpus: 2}}], force: true}}
  - {kind: create, of: reservation, name: kept11, spec: {role: a, resources: {cpus: 2}, selector: {topology.kubernetes.io/zone: b}, count: 2}}
  - {kind: job, name: legacy14, role: a/y, instances: 1, cpus: 1}
  - {kind: job, name: fill18, role: a/x, instances: 4, cpus: 1, isGuest: true}
  - {kind: wait, seconds: 4}
