name: 'due: a framework does not get free room'
seed: '2'
policy: {reclaim: Guarantee, afterSeconds: 2, minRunSeconds: 0}
actions:
  - {kind: node, name: node-1, cpus: 2, zone: b, labels: {example.com/model: p, example.com/rack: r1}}
  - {kind: node, name: node-2, cpus: 4, zone: b, labels: {example.com/model: q, example.com/rack: r1}}
  - {kind: node, name: node-3, cpus: 3, zone: a, labels: {example.com/model: q, example.com/rack: r2}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1, sharing: {reclaim: FairShare, afterSeconds: 3, minRunSeconds: 0}}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x, weight: 1, sharing: {reclaim: Never, afterSeconds: 2, minRunSeconds: 6}}}
  - {kind: create, of: role, name: a-x-p, spec: {path: a/x/p, weight: 3}}
  - {kind: create, of: role, name: a-x-q, spec: {path: a/x/q, weight: 3}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y, weight: 1}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: create, of: quota, name: a-x, spec: {role: a/x, guarantees: {cpus: 1}}}
  - {kind: create, of: reservation, name: kept11, spec: {role: a/y, resources: {cpus: 2}, agent: node-3}}
  - {kind: wait, seconds: 3}
  - {kind: framework, role: b, tier: preemptible, cpus: 1, tasks: 2}
  - {kind: job, name: shop12, role: a/y, instances: 1, cpus: 2, team: blue, tier: production, spec: {update: {watchSeconds: 2, maxSurge: 1, maxPerInstanceFailures: 100, maxFailedInstances: 10000, rollbackOnFailure: false}}}
  - {kind: job, name: legacy13, role: a/y, instances: 1, cpus: 1, stopSeconds: 12, team: blue, isGuest: true, surges: true, tier: production, spec: {}}
  - {kind: wait, seconds: 2}
  - {kind: job, name: fill14, role: b, instances: 3, cpus: 1, priority: 1, spec: {gang: {minCount: 2, timeoutSeconds: 20, topologyKey: topology.kubernetes.io/zone}, update: {watchSeconds: 2, maxSurge: 1, maxPerInstanceFailures: 100, maxFailedInstances: 10000, rollbackOnFailure: false}}}
  - {kind: job, name: fill15, role: b, instances: 1, cpus: 1, spec: {update: {watchSeconds: 2, maxSurge: 1, maxPerInstanceFailures: 100, maxFailedInstances: 10000, rollbackOnFailure: false}}}
  - {kind: job, name: fill16, role: a/x/p, instances: 2, cpus: 0.5, stopSeconds: 25, spec: {update: {watchSeconds: 2, maxSurge: 1, maxPerInstanceFailures: 100, maxFailedInstances: 10000, rollbackOnFailure: false}}}
  - {kind: job, name: fill17, role: a/x/q, instances: 1, cpus: 0.5, stopSeconds: 12, isGuest: true, surges: true, spec: {}}
  - {kind: job, name: fill18, role: b, instances: 1, cpus: 1, team: blue, isAdhoc: true, runSeconds: 6, isGuest: true, spec: {}}
  - {kind: node, name: node-4, cpus: 2, zone: a, labels: {example.com/model: q, example.com/rack: r2}}
  - {kind: rest}
