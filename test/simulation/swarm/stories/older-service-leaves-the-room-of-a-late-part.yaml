name: an older service that scales up leaves the room of a started gang's late part
seed: '1'
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: create, of: role, name: b, spec: {path: b}}
  - {kind: job, name: shop, role: b, instances: 1, cpus: 3.5}
  - {kind: wait, seconds: 5}
  - {kind: node, name: node-2, cpus: 4}
  - {kind: gang, plan: {kind: children, name: train, role: a, head: {name: head, count: 1, minCount: 1, cpus: 0.5}, worker: {name: worker, count: 1, minCount: 1, cpus: 3.5, isLate: true}}}
  - {kind: wait, seconds: 2}
  - {kind: edit, of: service, name: shop, spec: {instances: 2}}
  - {kind: wait, seconds: 15}
