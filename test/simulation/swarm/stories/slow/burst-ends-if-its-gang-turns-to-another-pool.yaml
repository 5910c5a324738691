name: a burst ends if its gang gathers in another pool
seed: '10820023'
actions:
  - {kind: node, name: node-1, cpus: 4, labels: {example.com/model: p, example.com/rack: r1}, gpus: 4}
  - {kind: node, name: node-2, cpus: 4, gpus: 4}
  - {kind: create, of: pool, name: p, spec: {selector: {example.com/model: p}, fallbackSeconds: 4}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1, sharing: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 0}}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x, weight: 1}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y, weight: 1}}
  - {kind: job, name: small15, role: a/x, instances: 12, cpus: 0.5, gpus: 2, isAdhoc: true, runSeconds: 29}
  - {kind: job, name: large17, role: a/y, instances: 3, cpus: 0.25, gpus: 1, spec: {gang: {minCount: 3, timeoutSeconds: 20}}}
  - {kind: wait, seconds: 40}
  - {kind: job, name: urgent18, role: a/y, instances: 3, cpus: 0.5, gpus: 2, tier: production}
  - {kind: edit, of: service, name: urgent18, spec: {pools: [p]}}
  - {kind: rest}
