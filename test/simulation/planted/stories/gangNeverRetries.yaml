name: 'due: a gang does not get free room'
seed: '80'
policy: {reclaim: FairShare, afterSeconds: 3, minRunSeconds: 0}
reference: sharing
actions:
  - {kind: node, name: node-1, cpus: 4, zone: a, labels: {example.com/model: p, example.com/rack: r2}}
  - {kind: node, name: node-2, cpus: 2, zone: a, labels: {example.com/model: q, example.com/rack: r1}}
  - {kind: node, name: node-3, cpus: 4, zone: a, labels: {example.com/model: q, example.com/rack: r1}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 3}}
  - {kind: create, of: role, name: c, spec: {path: c, weight: 1}}
  - {kind: create, of: quota, name: b, spec: {role: b, guarantees: {cpus: 5}}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: fill11, role: b, instances: 2, cpus: 2, tier: production, memGi: 2, spec: {gang: {minCount: 2, timeoutSeconds: 20}}}
  - {kind: job, name: fill12, role: c, instances: 4, cpus: 0.5, memGi: 3, isAdhoc: true, runSeconds: 40, spec: {gang: {minCount: 4, timeoutSeconds: 20}, maxRunSeconds: 60}}
  - {kind: job, name: fill13, role: c, instances: 2, cpus: 2, priority: 5, memGi: 2, isAdhoc: true, runSeconds: 6, spec: {maxRunSeconds: 26}}
  - {kind: wait, seconds: 4}
  - {kind: when, moment: room is gathered, afterMs: 5768, event: {kind: killOperator}}
  - {kind: job, name: rival14, role: b, instances: 3, cpus: 1, memGi: 1, spec: {}}
  - {kind: wait, seconds: 2}
  - {kind: edit, of: quota, name: b, spec: {guarantees: {cpus: 2}, limits: null, tierLimits: null, pools: null, role: b}}
  - {kind: job, name: rival15, role: b, instances: 3, cpus: 1, memGi: 2, spec: {gang: {minCount: 2, timeoutSeconds: 10}}}
  - {kind: wait, seconds: 8, until: room is held}
  - {kind: rest}
  - {kind: breakGang, closes: itsNodes}
  - {kind: rest}
  - {kind: openNodes}
  - {kind: wait, seconds: 2}
  - {kind: breakGang, closes: allNodes}
  - {kind: wait, seconds: 30}
  - {kind: openNodes}
  - {kind: rest}
  - {kind: when, moment: a task is created, afterMs: 0, event: {kind: killOperator}}
