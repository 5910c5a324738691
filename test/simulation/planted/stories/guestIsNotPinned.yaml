name: 'pools: a guest is bound outside the pool of its release'
seed: '38'
strays: [fill11, fill12]
actions:
  - {kind: node, name: node-2, cpus: 2}
  - {kind: node, name: node-3, cpus: 2, labels: {example.com/model: p, example.com/rack: r1}}
  - {kind: create, of: pool, name: p, spec: {selector: {example.com/model: p}, order: 1, fallbackSeconds: 4}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1, sharing: {reclaim: Guarantee, afterSeconds: 2, minRunSeconds: 0}}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x, weight: 3}}
  - {kind: job, name: fill12, role: a/x, instances: 2, cpus: 0.5, isGuest: true, spec: {gang: {minCount: 2, timeoutSeconds: 10}}}
  - {kind: wait, seconds: 4}
