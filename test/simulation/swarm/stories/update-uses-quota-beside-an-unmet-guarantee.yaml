name: an update uses the quota of its victim, although a guarantee under the same limit is unmet
seed: '81414'
actions:
  - {kind: node, name: node-1, cpus: 4, labels: {example.com/model: p, example.com/rack: r2}}
  - {kind: node, name: node-2, cpus: 2, labels: {example.com/model: r, example.com/rack: r1}}
  - {kind: node, name: node-3, cpus: 2, labels: {example.com/model: q, example.com/rack: r2}}
  - {kind: create, of: pool, name: model, spec: {byLabel: example.com/model}}
  - {kind: create, of: pool, name: q, spec: {selector: {example.com/model: q}, order: 1}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 3, sharing: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 10}}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x, weight: 3}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y, weight: 3}}
  - {kind: create, of: quota, name: a-x, spec: {role: a/x, pools: [{name: model/p, guarantees: {cpus: 1}}, {name: model/r, guarantees: {cpus: 1}}]}}
  - {kind: create, of: quota, name: a, spec: {role: a, guarantees: {cpus: 4}, limits: {cpus: 6}, pools: [{name: model/p, guarantees: {cpus: 1}, limits: {cpus: 3}}]}}
  - {kind: job, name: shop11, role: a/y, instances: 1, cpus: 2, tier: production}
  - {kind: job, name: legacy12, role: a/y, instances: 1, cpus: 1, pools: [q, model/p], tier: production}
  - {kind: job, name: fill14, role: a/x, instances: 1, cpus: 0.5}
  - {kind: job, name: fill15, role: a/x, instances: 4, cpus: 1, framework: {answerMs: 10}}
  - {kind: wait, seconds: 4}
  - {kind: resize, name: legacy12, cpus: 1.5}
  - {kind: rest}
