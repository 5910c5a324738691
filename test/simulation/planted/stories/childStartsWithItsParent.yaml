name: 'parents: a child starts before its parent has finished'
seed: '9'
actions:
  - {kind: node, name: node-1, cpus: 3, zone: a, labels: {example.com/model: p, example.com/rack: r1}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1, sharing: {reclaim: Guarantee, afterSeconds: 2, minRunSeconds: 0}}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y, weight: 3}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: job, name: rival16, role: a, instances: 1, cpus: 1, isGuest: true, surges: true, spec: {}}
  - {kind: job, name: rival17, role: a/y, instances: 2, cpus: 1, isAdhoc: true, runSeconds: 6, isGuest: true, spec: {gang: {minCount: 2, timeoutSeconds: 10}}}
  - {kind: wait, seconds: 8}
  - {kind: job, name: child19, role: a/y, instances: 1, cpus: 1, tier: production, isAdhoc: true, runSeconds: 15, spec: {after: [{job: parent18}]}}
  - {kind: job, name: parent18, role: b, instances: 1, cpus: 1, tier: production, isAdhoc: true, runSeconds: 15, spec: {maxRunSeconds: 35}}
  - {kind: rest}
