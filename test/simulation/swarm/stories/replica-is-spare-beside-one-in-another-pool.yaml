name: an essential task takes the room of a replica whose service also runs in another pool
seed: '1'
policy: {reclaim: FairShare, afterSeconds: 3, minRunSeconds: 0}
actions:
  - {kind: node, name: node-1, cpus: 1, labels: {example.com/model: p}}
  - {kind: node, name: node-2, cpus: 2, labels: {example.com/model: q}}
  - {kind: create, of: pool, name: q, spec: {selector: {example.com/model: q}, order: 2}}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: web, role: a, instances: 2, cpus: 1, isGuest: true, surges: true, spec: {}}
  - {kind: wait, seconds: 8}
  - {kind: job, name: shop, role: a, instances: 1, cpus: 1, nodeSelector: {example.com/model: p}, spec: {}}
  - {kind: rest}
