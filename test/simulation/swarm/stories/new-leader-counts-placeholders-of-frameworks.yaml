name: a new leader counts the placeholders that it keeps for frameworks
seed: '11801432'
lagMs: 20
hasPlaceholders: true
actions:
  - {kind: create, of: role, name: a, spec: {path: a, weight: 2, sharing: {reclaim: FairShare, afterSeconds: 30, minRunSeconds: 300}}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y, weight: 1}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: framework, role: a, tier: production, cpus: 1, tasks: 3, framework: {answerMs: 10, sendsNoRequest: true, statesSize: true}}
  - {kind: job, name: shop12, role: b, instances: 1, cpus: 1}
  - {kind: job, name: legacy13, role: b, instances: 1, cpus: 1}
  - {kind: job, name: fill15, role: a, instances: 2, cpus: 2}
  - {kind: job, name: fill16, role: a, instances: 4, cpus: 3, priority: 1, stopSeconds: 40, isGuest: true, surges: true, spec: {}}
  - {kind: job, name: urgent19, role: a/y, instances: 2, cpus: 2, isGuest: true, surges: true, tier: production, spec: {}}
  - {kind: freshLeader}
