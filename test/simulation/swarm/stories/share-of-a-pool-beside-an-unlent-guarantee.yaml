name: a job gets its share of another pool if an unlent guarantee keeps the room of its first
seed: '1'
policy: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 3}
reference: pools
actions:
  - {kind: node, name: node-1, cpus: 2, zone: a, labels: {model: p}}
  - {kind: node, name: node-2, cpus: 3, zone: a}
  - {kind: create, of: pool, name: p, spec: {selector: {model: p}, order: 1}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 2}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y}}
  - {kind: create, of: role, name: b, spec: {path: b}}
  - {kind: create, of: quota, name: a-y, spec: {role: a/y, guarantees: {cpus: 2}}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: shop, role: b, cpus: 1, instances: 2, tier: production}
  - {kind: wait, seconds: 2}
  - {kind: job, name: filler, role: b, cpus: 1, instances: 3, pools: [p]}
  - {kind: wait, seconds: 4}
  - {kind: job, name: rival, role: a, cpus: 0.5, instances: 2}
  - {kind: rest}
