name: 'successor: an update stops an instance in vain again and again'
seed: '6'
actions:
  - {kind: node, name: node-1, cpus: 2, zone: a, labels: {example.com/model: p, example.com/rack: r2}}
  - {kind: node, name: node-2, cpus: 3, zone: b, labels: {example.com/model: q, example.com/rack: r1}}
  - {kind: node, name: node-3, cpus: 2, zone: a, labels: {example.com/model: r, example.com/rack: r1}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1, sharing: {reclaim: FairShare, afterSeconds: 3, minRunSeconds: 3}}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x, weight: 1}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y, weight: 1}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 2}}
  - {kind: create, of: quota, name: a, spec: {role: a, guarantees: {cpus: 1}}}
  - {kind: wait, seconds: 3}
  - {kind: framework, role: a, tier: preemptible, cpus: 1, tasks: 2}
  - {kind: job, name: fill11, role: a, instances: 2, cpus: 2, tier: production, priority: 5, stopSeconds: 12, team: blue, isGuest: true, surges: true, spec: {}}
  - {kind: job, name: fill12, role: a/x, instances: 4, cpus: 0.5, spec: {update: {watchSeconds: 0, maxSurge: 1, maxPerInstanceFailures: 100, maxFailedInstances: 10000, rollbackOnFailure: false}}}
  - {kind: job, name: fill13, role: a/x, instances: 2, cpus: 2, stopSeconds: 40, spec: {}}
  - {kind: create, of: budget, name: budget14, spec: {selector: {matchLabels: {team: blue}}, minAvailable: 2}}
  - {kind: wait, seconds: 4}
  - {kind: restart, name: fill11}
  - {kind: rest}
  - {kind: when, moment: an update stops an instance, afterMs: 5949, event: {kind: killOperator}}
  - {kind: job, name: urgent15, role: a/x, instances: 3, cpus: 2, team: blue, isGuest: true, surges: true, tier: production, spec: {gang: {minCount: 3, timeoutSeconds: 10}}}
  - {kind: wait, seconds: 8, until: a victim is evicted}
  - {kind: restart, name: fill13}
  - {kind: wait, seconds: 8, until: a victim is evicted}
  - {kind: edit, of: service, name: urgent15, spec: {instances: 5}}
  - {kind: wait, seconds: 8, until: a replaced instance ends}
  - {kind: resize, name: fill12, cpus: 1.5}
  - {kind: rest}
  - {kind: pipeline}
