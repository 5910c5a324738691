name: 'essential: an essential task waits behind a spare one'
seed: '62'
actions:
  - {kind: node, name: node-1, cpus: 2, zone: a, labels: {example.com/model: p, example.com/rack: r2}}
  - {kind: node, name: node-2, cpus: 3, zone: b, labels: {example.com/model: q, example.com/rack: r1}}
  - {kind: node, name: node-3, cpus: 2, zone: a, labels: {example.com/model: q, example.com/rack: r2}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 3}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: create, of: reservation, name: kept11, spec: {role: b, resources: {cpus: 2}, selector: {topology.kubernetes.io/zone: a}, count: 1}}
  - {kind: wait, seconds: 3}
  - {kind: framework, role: a, tier: preemptible, cpus: 1, tasks: 2, framework: {answerMs: 300}}
  - {kind: job, name: shop12, role: a, instances: 1, cpus: 2, tier: production, spec: {update: {watchSeconds: 2, maxSurge: 1, maxPerInstanceFailures: 100, maxFailedInstances: 10000, rollbackOnFailure: false}}}
  - {kind: job, name: legacy13, role: a, instances: 1, cpus: 1, isGuest: true, surges: true, tier: production, spec: {}}
  - {kind: wait, seconds: 2}
  - {kind: job, name: rival18, role: a, instances: 3, cpus: 1, isGuest: true, surges: true, spec: {}}
  - {kind: rest}
