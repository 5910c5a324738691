name: two releases that are tried again do not both take the room beside a stray Pod
seed: '12100017'
policy: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 6}
moves: true
failureRate: 0.15
strays: [fill13, hopeless17]
actions:
  - {kind: node, name: node-1, cpus: 3, zone: b, labels: {example.com/model: p, example.com/rack: r1}}
  - {kind: node, name: node-2, cpus: 2, zone: a, labels: {example.com/model: p, example.com/rack: r2}}
  - {kind: node, name: node-3, cpus: 4, zone: b, labels: {example.com/model: p, example.com/rack: r2}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: create, of: role, name: c, spec: {path: c, weight: 2}}
  - {kind: create, of: quota, name: b, spec: {role: b, limits: {cpus: 3}, force: true}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: fill11, role: b, instances: 1, cpus: 1, memGi: 3, minAvailable: 0, spec: {update: {watchSeconds: 2, maxSurge: 1, maxPerInstanceFailures: 100, maxFailedInstances: 10000, rollbackOnFailure: false}}}
  - {kind: job, name: fill12, role: b, instances: 3, cpus: 1, tier: production, memGi: 3, stopSeconds: 25, isGuest: true, surges: true, spec: {}}
  - {kind: job, name: fill13, role: a, instances: 4, cpus: 1.5, isAdhoc: true, isGuest: true, owner: Workflow, spec: {}}
  - {kind: create, of: budget, name: budget14, spec: {selector: {matchLabels: {app: fill12}}, maxUnavailable: 0}}
  - {kind: create, of: budget, name: budget15, spec: {selector: {matchLabels: {app: fill12}}, minAvailable: 3}}
  - {kind: wait, seconds: 4}
