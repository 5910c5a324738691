name: a gang whose new template fits only across pools restarts with the former one
seed: '1'
actions:
  - {kind: node, name: node-1, cpus: 3, zone: a, labels: {example.com/model: p}}
  - {kind: node, name: node-2, cpus: 3, zone: a, labels: {example.com/model: q}}
  - {kind: create, of: pool, name: p, spec: {selector: {example.com/model: p}}}
  - {kind: create, of: pool, name: q, spec: {selector: {example.com/model: q}}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: shop, role: b, instances: 3, cpus: 1, minAvailable: 3, spec: {gang: {minCount: 2, timeoutSeconds: 10}, update: {watchSeconds: 0, maxSurge: 1}}}
  - {kind: wait, seconds: 6}
  - {kind: resize, name: shop, cpus: 3}
  - {kind: wait, seconds: 3}
  - {kind: breakGang, closes: allNodes}
  - {kind: wait, seconds: 30}
  - {kind: openNodes}
  - {kind: rest}
