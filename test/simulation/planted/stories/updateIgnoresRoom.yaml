name: 'successor: an update stops an instance in vain again and again'
seed: '0'
actions:
  - {kind: node, name: node-1, cpus: 3, zone: b, labels: {example.com/model: p, example.com/rack: r1}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 3}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: create, of: quota, name: a, spec: {role: a, limits: {cpus: 3}}}
  - {kind: job, name: shop11, role: a, instances: 1, cpus: 1, tier: production, stopSeconds: 12, spec: {}}
  - {kind: job, name: legacy12, role: a, instances: 1, cpus: 1, stopSeconds: 40, team: blue, tier: production, spec: {}}
  - {kind: wait, seconds: 2}
  - {kind: job, name: fill13, role: a, instances: 4, cpus: 1, stopSeconds: 12, team: blue, isAdhoc: true, isGuest: true, spec: {gang: {minCount: 3, timeoutSeconds: 20}}}
  - {kind: job, name: fill14, role: a, instances: 2, cpus: 1, tier: production, spec: {}}
  - {kind: job, name: urgent17, role: b, instances: 2, cpus: 2, stopSeconds: 12, tier: production, spec: {gang: {minCount: 2, timeoutSeconds: 20}}}
  - {kind: wait, seconds: 2}
  - {kind: resize, name: legacy12, cpus: 2}
  - {kind: wait, seconds: 1}
  - {kind: delete, of: budget, name: budget15}
  - {kind: wait, seconds: 8, until: an update stops an instance}
  - {kind: edit, of: service, name: legacy12, spec: {instances: 3}}
  - {kind: rest}
  - {kind: pipeline}
