name: the extra Pod of a stuck production rollout protects no other Pod
seed: '11800608'
policy: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 0}
namesTier: true
actions:
  - {kind: node, name: node-1, cpus: 4, gpus: 4}
  - {kind: node, name: node-2, cpus: 4, gpus: 4}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1, sharing: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 10, halfLifeSeconds: 600}}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x, weight: 1}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 2}}
  - {kind: job, name: shop12, role: a/x, instances: 2, cpus: 0.25, gpus: 1, tier: production, framework: {answerMs: 10, omitsTier: true}}
  - {kind: rest}
  - {kind: job, name: fill15, role: a/x, instances: 2, cpus: 0.25, gpus: 1, avoids: {app: fill15, per: host}, onePer: host, minAvailable: 2, spec: {update: {watchSeconds: 0, maxSurge: 1, maxPerInstanceFailures: 100, maxFailedInstances: 10000, rollbackOnFailure: false}}}
  - {kind: job, name: rival16, role: b, instances: 1, cpus: 0.5, gpus: 2, tier: preemptible, framework: {answerMs: 10000}}
  - {kind: job, name: modern18, role: a/x, instances: 1, cpus: 0.5, gpus: 2, isGuest: true, surges: true, tier: production, staysWhole: true, spec: {}}
  - {kind: rest}
  - {kind: brokenRollout, name: modern18}
  - {kind: rest}
