name: a gang whose old and new Pods fit in a pool together has a share there
seed: '11720872'
policy: {reclaim: Never, afterSeconds: 3, minRunSeconds: 0}
reference: pools
actions:
  - {kind: node, name: node-1, cpus: 2}
  - {kind: node, name: node-2, cpus: 5, labels: {example.com/model: q}}
  - {kind: create, of: pool, name: q, spec: {selector: {example.com/model: q}, order: -1}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 3}}
  - {kind: job, name: mixed, role: b, instances: 2, cpus: 2, isGuest: true, spec: {gang: {minCount: 2, timeoutSeconds: 10}}}
  - {kind: wait, seconds: 4}
  - {kind: job, name: rival, role: a, instances: 2, cpus: 1, pools: [q], isAdhoc: true}
  - {kind: wait, seconds: 1}
  - {kind: resize, name: mixed, cpus: 3}
