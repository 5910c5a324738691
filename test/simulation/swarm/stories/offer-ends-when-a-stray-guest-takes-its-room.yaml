name: a framework cannot accept an offer whose room a stray guest has just taken
seed: '7298'
strays: [fill11]
actions:
  - {kind: node, name: node-1, cpus: 4, labels: {example.com/model: p, example.com/rack: r1}}
  - {kind: node, name: node-3, cpus: 2, labels: {example.com/model: p, example.com/rack: r1}}
  - {kind: create, of: pool, name: model, spec: {byLabel: example.com/model, order: 2, fallbackSeconds: 4}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 3, sharing: {reclaim: Guarantee, afterSeconds: 2, minRunSeconds: 0}}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x, weight: 3}}
  - {kind: create, of: quota, name: a-x, spec: {role: a/x, pools: [{name: model/p, limits: {cpus: 2}}]}}
  - {kind: job, name: fill11, role: a/x, instances: 3, cpus: 1, isGuest: true}
  - {kind: job, name: fill13, role: a/x, instances: 1, cpus: 1, pools: [model/q, model/p]}
  - {kind: job, name: fill14, role: a/x, instances: 1, cpus: 2, framework: {answerMs: 10, omitsTier: true}}
  - {kind: rest}
  - {kind: create, of: pool, name: p, spec: {selector: {example.com/model: p}, order: -1, fallbackSeconds: 4}}
  - {kind: rest}
