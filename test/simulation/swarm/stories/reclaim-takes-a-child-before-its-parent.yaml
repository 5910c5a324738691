name: a fair share takes a child, and not the parent whose restart would reclaim a guarantee
seed: '1'
policy: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 10}
actions:
  - {kind: node, name: node-1, cpus: 4, zone: a, labels: {example.com/model: p}}
  - {kind: node, name: node-2, cpus: 4, zone: a, labels: {example.com/model: q}}
  - {kind: node, name: node-3, cpus: 4, zone: a, labels: {example.com/model: q}}
  - {kind: create, of: pool, name: p, spec: {selector: {example.com/model: p}, order: 1}}
  - {kind: create, of: pool, name: q, spec: {selector: {example.com/model: q}}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: create, of: quota, name: b, spec: {role: b, guarantees: {cpus: 8}}}
  - {kind: wait, seconds: 3}
  - {kind: gang, plan: {kind: children, name: family, role: b, head: {name: head, count: 1, minCount: 1, cpus: 0.5}, worker: {name: worker, count: 3, minCount: 1, cpus: 4, isLate: true}}}
  - {kind: wait, seconds: 10}
  - {kind: job, name: small, role: a, instances: 4, cpus: 1, pools: [q], spec: {}}
  - {kind: rest, quietSeconds: 120}
