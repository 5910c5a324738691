name: a gang with parts starts in a later pool when the fallback time has passed
seed: '100'
actions:
  - {kind: node, name: node-1, cpus: 4, gpus: 4}
  - {kind: create, of: pool, name: q, spec: {selector: {example.com/model: q}, order: -1, fallbackSeconds: 4}}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: wait, seconds: 3}
  - {kind: gang, plan: {kind: LeaderWorkerSet, name: serve, role: a, head: {name: head, count: 1, minCount: 1, cpus: 0.5}, worker: {name: worker, count: 1, minCount: 1, cpus: 0.5, gpus: 2}}}
  - {kind: rest}
