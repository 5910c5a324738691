name: an update uses the room that is held for a successor, although its extra instance would fit there
seed: '7300187'
actions:
  - {kind: node, name: node-1, cpus: 3}
  - {kind: node, name: node-2, cpus: 2, labels: {model: q}}
  - {kind: node, name: node-3, cpus: 3, labels: {model: q}}
  - {kind: create, of: pool, name: q, spec: {selector: {model: q}, fallbackSeconds: 4}}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: create, of: quota, name: a, spec: {role: a, limits: {cpus: 3}}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: shop, role: a, instances: 1, cpus: 1, tier: production, spec: {update: {watchSeconds: 0, maxSurge: 1}}}
  - {kind: job, name: legacy, role: a, instances: 1, cpus: 1, tier: production, spec: {update: {watchSeconds: 0, maxSurge: 1}}}
  - {kind: wait, seconds: 6}
  - {kind: resize, name: legacy, cpus: 1.5}
  - {kind: resize, name: shop, cpus: 2}
  - {kind: wait, seconds: 8}
  - {kind: edit, of: quota, name: a, spec: {limits: null, pools: [{name: default, limits: {cpus: 2}}, {name: q, limits: {cpus: 2}}]}}
  - {kind: rest}
