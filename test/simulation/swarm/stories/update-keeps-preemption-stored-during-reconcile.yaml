name: an update keeps a preemption that is stored while the job is being reconciled
seed: '239'
failureRate: 0.15
actions:
  - {kind: node, name: node-1, cpus: 2}
  - {kind: node, name: node-2, cpus: 4}
  - {kind: node, name: node-3, cpus: 3}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1, sharing: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 6}}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x, weight: 3}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y, weight: 1}}
  - {kind: create, of: quota, name: a-x, spec: {role: a/x, guarantees: {cpus: 3}, force: true}}
  - {kind: wait, seconds: 3}
  - {kind: framework, role: a/y, tier: preemptible, cpus: 1, tasks: 2, framework: {answerMs: 10, sendsNoRequest: true}}
  - {kind: create, of: quota, name: a-y, spec: {role: a/y, limits: {cpus: 3}}}
  - {kind: job, name: shop11, role: a/y, instances: 1, cpus: 1, tier: production, priority: 9, spec: {}}
  - {kind: job, name: legacy12, role: a/y, instances: 1, cpus: 1, tier: production, team: blue, spec: {}}
  - {kind: wait, seconds: 2}
  - {kind: job, name: fill13, role: a/y, instances: 4, cpus: 2, tier: production, spec: {}}
  - {kind: wait, seconds: 4}
  - {kind: resize, name: shop11, cpus: 2}
  - {kind: rest}
