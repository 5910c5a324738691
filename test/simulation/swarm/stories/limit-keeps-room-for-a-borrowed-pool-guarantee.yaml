name: a parent's limit keeps room for a pool guarantee that another role borrows
seed: '1'
policy: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 6}
reference: pools
actions:
  - {kind: node, name: node-1, cpus: 1, labels: {example.com/model: p}}
  - {kind: node, name: node-2, cpus: 3, labels: {example.com/model: q}}
  - {kind: create, of: pool, name: p, spec: {selector: {example.com/model: p}}}
  - {kind: create, of: role, name: a, spec: {path: a, sharing: {reclaim: Guarantee}}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x}}
  - {kind: create, of: role, name: b, spec: {path: b}}
  - {kind: create, of: quota, name: a-x, spec: {role: a/x, pools: [{name: p, guarantees: {cpus: 1}}]}}
  - {kind: create, of: quota, name: a, spec: {role: a, limits: {cpus: 1}}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: fill, role: b, instances: 1, cpus: 1, pools: [p], isAdhoc: true, spec: {}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: shop, role: a, instances: 1, cpus: 1, pools: [default], tier: production, spec: {}}
  - {kind: wait, seconds: 40}
