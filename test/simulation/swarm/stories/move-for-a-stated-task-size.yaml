name: a move for a stated task size is judged by that size
seed: '11801819'
policy: {reclaim: FairShare, afterSeconds: 3, minRunSeconds: 6}
moves: true
actions:
  - {kind: node, name: node-1, cpus: 8, gpus: 8}
  - {kind: node, name: node-2, cpus: 8, gpus: 8, taint: dedicated}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1, sharing: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 6}}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y, weight: 1}}
  - {kind: job, name: small13, role: a/y, instances: 1, cpus: 0.25, gpus: 1, stopSeconds: 40, tolerates: [dedicated], team: blue, minAvailable: 1, spec: {update: {watchSeconds: 0, maxSurge: 1, maxPerInstanceFailures: 100, maxFailedInstances: 10000, rollbackOnFailure: false}}}
  - {kind: job, name: small14, role: a/y, instances: 1, cpus: 0.25, gpus: 1, tier: production, framework: {answerMs: 10000, omitsTier: true, sendsNoRequest: true, statesSize: true}}
  - {kind: job, name: small15, role: a/y, instances: 1, cpus: 0.75, gpus: 3, tolerates: [dedicated], isAdhoc: true, runSeconds: 7, tier: preemptible, framework: {answerMs: 1000, sendsNoRequest: true}}
  - {kind: job, name: small18, role: a/y, instances: 12, cpus: 0.75, gpus: 3, tolerates: [dedicated], isAdhoc: true, runSeconds: 23, tier: preemptible, framework: {answerMs: 10}}
  - {kind: job, name: small19, role: a/y, instances: 12, cpus: 0.75, gpus: 3, tier: preemptible, priority: 0, tolerates: [dedicated], team: blue, isAdhoc: true, runSeconds: 29, spec: {}}
  - {kind: wait, seconds: 70}
