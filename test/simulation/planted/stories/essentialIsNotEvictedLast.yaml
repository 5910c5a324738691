name: 'essential: an essential task is evicted before a spare one'
seed: '1'
policy: {reclaim: Never, afterSeconds: 2, minRunSeconds: 0}
actions:
  - {kind: node, name: node-1, cpus: 2}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: batch, role: a, instances: 1, cpus: 1, isAdhoc: true}
  - {kind: wait, seconds: 5}
  - {kind: job, name: shop, role: a, instances: 1, cpus: 1}
  - {kind: wait, seconds: 10}
  - {kind: job, name: rival, role: b, instances: 1, cpus: 1, tier: production}
  - {kind: rest}
