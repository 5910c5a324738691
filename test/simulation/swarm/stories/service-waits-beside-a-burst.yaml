name: a service waits beside a burst, and then gets its share
seed: '8000231'
policy: {reclaim: FairShare, afterSeconds: 30, minRunSeconds: 300}
lagMs: 20
strays: [urgent15]
actions:
  - {kind: node, name: node-1, cpus: 2, zone: b, labels: {example.com/model: p, example.com/rack: r2}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 2, sharing: {reclaim: FairShare, afterSeconds: 30, minRunSeconds: 300}}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x, weight: 2}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y, weight: 1}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: small11, role: a/x, instances: 1, cpus: 1, tier: preemptible, priority: 0, isAdhoc: true, runSeconds: 52, spec: {maxRunSeconds: 60}}
  - {kind: job, name: small12, role: a/x, instances: 4, cpus: 1, isAdhoc: true, runSeconds: 19, tier: preemptible, priority: 0, spec: {maxRunSeconds: 64}}
  - {kind: wait, seconds: 2}
  - {kind: job, name: large13, role: a/y, instances: 1, cpus: 2, spec: {update: {watchSeconds: 2, maxSurge: 1, maxPerInstanceFailures: 100, maxFailedInstances: 10000, rollbackOnFailure: false}}}
  - {kind: wait, seconds: 34}
  - {kind: job, name: small14, role: a/x, instances: 1, cpus: 1, isAdhoc: true, runSeconds: 3, isGuest: true, tier: preemptible, priority: 0, spec: {maxRunSeconds: 40}}
  - {kind: rest}
  - {kind: job, name: urgent15, role: b, instances: 1, cpus: 3, priority: 1, isGuest: true, surges: true, tier: production, spec: {}}
  - {kind: rest}
  - {kind: job, name: job16, role: b, instances: 3, cpus: 3, priority: 5, stopSeconds: 25, isAdhoc: true, runSeconds: 6, spec: {}}
  - {kind: wait, seconds: 4}
  - {kind: evict, app: urgent15}
  - {kind: rest}
  - {kind: rest}
  - {kind: evict, app: large13}
  - {kind: wait, seconds: 8, until: a preemption is intended}
  - {kind: job, name: hopeless17, role: a/x, instances: 1, cpus: 5, isGuest: true, surges: true, staysWhole: true, spec: {}}
  - {kind: rest}
  - {kind: job, name: rival18, role: b, instances: 3, cpus: 1, stopSeconds: 12, isAdhoc: true, runSeconds: 6, spec: {}}
  - {kind: job, name: rival19, role: b, instances: 1, cpus: 0.5, stopSeconds: 40, minAvailable: 0, spec: {update: {watchSeconds: 2, maxSurge: 1, maxPerInstanceFailures: 100, maxFailedInstances: 10000, rollbackOnFailure: false}}}
  - {kind: rest}
  - {kind: drain, name: node-1}
  - {kind: rest}
  - {kind: job, name: rival20, role: b, instances: 2, cpus: 2, tier: production, minAvailable: 1, spec: {update: {watchSeconds: 0, maxSurge: 1, maxPerInstanceFailures: 100, maxFailedInstances: 10000, rollbackOnFailure: false}}}
  - {kind: rest}
  - {kind: plenty}
