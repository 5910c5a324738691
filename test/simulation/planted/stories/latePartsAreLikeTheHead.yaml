name: 'gangs: a part of a gang does not follow'
seed: '9'
actions:
  - {kind: node, name: node-3, cpus: 4, labels: {example.com/model: q, example.com/rack: r1}}
  - {kind: node, name: node-4, cpus: 4, labels: {example.com/model: q, example.com/rack: r1}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 3}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x, weight: 2}}
  - {kind: gang, plan: {kind: JobSet, name: jobset18, role: a/x, head: {name: head, count: 1, minCount: 1, cpus: 3, nodeSelector: {example.com/model: q}}, worker: {name: worker, count: 1, minCount: 1, cpus: 0.75, gpus: 3, nodeSelector: {example.com/model: p}, isLate: true}, isMovable: true}}
  - {kind: rest}
