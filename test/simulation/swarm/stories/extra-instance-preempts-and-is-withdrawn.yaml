name: an extra instance is not withdrawn while it preempts
seed: '8000350'
policy: {reclaim: Guarantee, afterSeconds: 2, minRunSeconds: 0, halfLifeSeconds: 60}
lagMs: 200
actions:
  - {kind: node, name: node-1, cpus: 4, zone: a, labels: {example.com/model: p, example.com/rack: r1}}
  - {kind: node, name: node-2, cpus: 2, zone: a, labels: {example.com/model: q, example.com/rack: r2}}
  - {kind: node, name: node-3, cpus: 2, zone: b, labels: {example.com/model: q, example.com/rack: r1}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 2, sharing: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 0}}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x, weight: 1, sharing: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 10, halfLifeSeconds: 60}}}
  - {kind: create, of: role, name: a-x-p, spec: {path: a/x/p, weight: 1}}
  - {kind: create, of: role, name: a-x-q, spec: {path: a/x/q, weight: 1}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y, weight: 1}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 3}}
  - {kind: create, of: quota, name: b, spec: {role: b, limits: {cpus: 2}}}
  - {kind: wait, seconds: 3}
  - {kind: framework, role: a/x/p, tier: preemptible, cpus: 1, tasks: 1, framework: {answerMs: 10}}
  - {kind: job, name: fill11, role: a/x/p, instances: 2, cpus: 0.5, spec: {update: {watchSeconds: 0, maxSurge: 1, maxPerInstanceFailures: 100, maxFailedInstances: 10000, rollbackOnFailure: false}}}
  - {kind: job, name: fill12, role: a/x/p, instances: 2, cpus: 1, spec: {}}
  - {kind: job, name: fill13, role: a/x/p, instances: 4, cpus: 1.5, spec: {update: {watchSeconds: 2, maxSurge: 1, maxPerInstanceFailures: 100, maxFailedInstances: 10000, rollbackOnFailure: false}}}
  - {kind: create, of: budget, name: budget14, spec: {selector: {matchLabels: {app: fill12}}, minAvailable: 1}}
  - {kind: create, of: budget, name: budget15, spec: {selector: {matchLabels: {app: fill11}}, maxUnavailable: 1}}
  - {kind: wait, seconds: 4}
  - {kind: node, name: node-4, cpus: 4, zone: b, labels: {example.com/model: r, example.com/rack: r2}}
  - {kind: node, name: node-5, cpus: 4, zone: b, labels: {example.com/model: q, example.com/rack: r2}}
  - {kind: nodeBreaks, name: node-4, defect: failsPrograms}
  - {kind: job, name: job16, role: b, instances: 1, cpus: 1, isAdhoc: true, spec: {maxRetries: 3}}
  - {kind: wait, seconds: 8}
  - {kind: job, name: rival17, role: a/x/q, instances: 1, cpus: 1, spec: {update: {watchSeconds: 0, maxSurge: 1, maxPerInstanceFailures: 100, maxFailedInstances: 10000, rollbackOnFailure: false}}}
  - {kind: killOperator}
  - {kind: wait, seconds: 50}
  - {kind: nodeIsRepaired, name: node-4}
  - {kind: wait, seconds: 6}
  - {kind: wait, seconds: 4}
  - {kind: when, moment: a task is created, afterMs: 1857, event: {kind: killOperator}}
  - {kind: edit, of: service, name: fill11, spec: {update: {batchSize: 2}}}
  - {kind: resize, name: fill11, cpus: 1}
  - {kind: gang, plan: {kind: kueue, name: kueue18, role: a/y, head: {name: head, count: 1, minCount: 1, cpus: 1}, worker: {name: worker, count: 2, minCount: 2, cpus: 1, nodeSelector: {example.com/model: q}}, needsOneRack: true}}
  - {kind: wait, seconds: 2}
  - {kind: gang, plan: {kind: LeaderWorkerSet, name: leaderworkerset19, role: a/y, head: {name: head, count: 1, minCount: 1, cpus: 0.5}, worker: {name: worker, count: 2, minCount: 2, cpus: 2}, needsOneRack: true}}
  - {kind: wait, seconds: 8, until: a preemption is intended}
  - {kind: edit, of: service, name: rival17, spec: {update: {batchSize: 2}}}
  - {kind: resize, name: rival17, cpus: 2}
  - {kind: rest, quietSeconds: 660}
  - {kind: freshLeader}
  - {kind: plenty}
