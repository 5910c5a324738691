name: an updated gang starts in the room that the update has held for its new Pods
seed: '10850720'
reference: pools
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: job, name: rival, role: b, instances: 2, cpus: 1, spec: {gang: {minCount: 2, timeoutSeconds: 10}}}
  - {kind: wait, seconds: 10}
  - {kind: edit, of: service, name: rival, spec: {update: {batchSize: 2}}}
  - {kind: resize, name: rival, cpus: 2}
