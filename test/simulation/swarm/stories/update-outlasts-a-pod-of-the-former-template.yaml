name: an update that began without Pods goes on when a Pod of the former template runs
seed: '10850156'
reference: pools
actions:
  - {kind: node, name: node-1, cpus: 4, labels: {example.com/model: p, example.com/rack: r1}}
  - {kind: node, name: node-2, cpus: 3, labels: {example.com/model: q, example.com/rack: r2}}
  - {kind: node, name: node-3, cpus: 2, labels: {example.com/model: q, example.com/rack: r2}}
  - {kind: create, of: pool, name: q, spec: {selector: {example.com/model: q}, order: -1}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 2, sharing: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 0}}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x, weight: 1}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y, weight: 1}}
  - {kind: job, name: fill11, role: a/y, instances: 1, cpus: 1}
  - {kind: job, name: fill12, role: a/x, instances: 4, cpus: 1, nodeSelector: {example.com/model: p}}
  - {kind: wait, seconds: 4}
  - {kind: node, name: node-4, cpus: 4, labels: {example.com/model: q, example.com/rack: r1}}
  - {kind: job, name: urgent13, role: a/y, instances: 1, cpus: 1, nodeSelector: {example.com/model: p}}
  - {kind: wait, seconds: 2}
  - {kind: resize, name: urgent13, cpus: 1.5}
