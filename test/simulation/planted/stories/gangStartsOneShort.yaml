name: 'gangs: a gang starts before there is room for all members'
seed: '26'
reference: sharing
actions:
  - {kind: node, name: node-1, cpus: 2, zone: a, labels: {example.com/model: p, example.com/rack: r2}}
  - {kind: node, name: node-2, cpus: 2, zone: b, labels: {example.com/model: q, example.com/rack: r1}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 2}}
  - {kind: job, name: large13, role: a, instances: 4, cpus: 1, memGi: 2, isAdhoc: true, runSeconds: 6, spec: {gang: {minCount: 4, timeoutSeconds: 10}}}
  - {kind: wait, seconds: 34}
  - {kind: job, name: small14, role: a, instances: 1, cpus: 1, tier: preemptible, isAdhoc: true, runSeconds: 3, priority: 0, spec: {}}
  - {kind: rest}
  - {kind: job, name: urgent15, role: b, instances: 1, cpus: 1, memGi: 2, tier: production, spec: {}}
  - {kind: job, name: rival16, role: b, instances: 2, cpus: 1, priority: 5, memGi: 1, spec: {}}
  - {kind: rest}
  - {kind: edit, of: service, name: urgent15, spec: {priority: 0}}
  - {kind: wait, seconds: 8, until: a task finishes}
  - {kind: node, name: node-3, cpus: 4, zone: b, labels: {example.com/model: r, example.com/rack: r2}}
  - {kind: rest}
  - {kind: job, name: rival17, role: b, instances: 3, cpus: 1, memGi: 3, isAdhoc: true, runSeconds: 15, spec: {maxRunSeconds: 35}}
  - {kind: job, name: rival18, role: b, instances: 2, cpus: 2, tier: production, memGi: 2, spec: {gang: {minCount: 2, timeoutSeconds: 20}}}
