name: a framework's launch ends only one of its two holds on a node
seed: '7800093'
policy: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 0}
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: node, name: node-2, cpus: 4}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 3, sharing: {reclaim: FairShare, afterSeconds: 3, minRunSeconds: 0}}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x, weight: 1, sharing: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 10}}}
  - {kind: create, of: role, name: a-x-p, spec: {path: a/x/p, weight: 1}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y, weight: 1}}
  - {kind: wait, seconds: 3}
  - {kind: framework, role: a/y, tier: preemptible, cpus: 1, tasks: 3, framework: {answerMs: 10000}}
  - {kind: job, name: shop11, role: a/x/p, instances: 1, cpus: 2, tier: production}
  - {kind: job, name: legacy12, role: a/x/p, instances: 1, cpus: 1, tier: production, spec: {update: {watchSeconds: 2, maxSurge: 1, maxPerInstanceFailures: 100, maxFailedInstances: 10000, rollbackOnFailure: false}}}
  - {kind: wait, seconds: 2}
  - {kind: job, name: fill13, role: a/y, instances: 2, cpus: 1, isAdhoc: true}
  - {kind: job, name: fill14, role: a/y, instances: 3, cpus: 1, spec: {update: {watchSeconds: 2, maxSurge: 1, maxPerInstanceFailures: 100, maxFailedInstances: 10000, rollbackOnFailure: false}}}
  - {kind: wait, seconds: 4}
  - {kind: job, name: rival15, role: a/x/p, instances: 2, cpus: 1, isAdhoc: true}
  - {kind: resize, name: legacy12, cpus: 2}
  - {kind: rest}
