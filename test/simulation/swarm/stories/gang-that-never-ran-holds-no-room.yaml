name: a waiting gang that is made too large for every pool holds no room
seed: '1'
policy: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 0}
reference: pools
actions:
  - {kind: node, name: node-1, cpus: 2, zone: a, labels: {model: p}}
  - {kind: node, name: node-2, cpus: 4, zone: a, labels: {model: q}}
  - {kind: create, of: pool, name: model, spec: {byLabel: model, fallbackSeconds: 4}}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: create, of: role, name: b, spec: {path: b}}
  - {kind: wait, seconds: 2}
  - {kind: job, name: filler, role: b, cpus: 2, instances: 3}
  - {kind: wait, seconds: 4}
  - {kind: job, name: gang, role: a, cpus: 2, instances: 2, spec: {gang: {minCount: 2, timeoutSeconds: 10}}}
  - {kind: wait, seconds: 4}
  - {kind: edit, of: service, name: gang, spec: {template: {resources: {cpus: 3}}}}
  - {kind: wait, seconds: 4}
  - {kind: delete, of: service, name: filler}
  - {kind: rest}
