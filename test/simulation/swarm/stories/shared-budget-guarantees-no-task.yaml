name: a budget that several jobs share does not make a task look guaranteed
seed: '115'
policy: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 10}
reference: sharing
actions:
  - {kind: node, name: node-1, cpus: 4, zone: a, labels: {example.com/model: p, example.com/rack: r2}}
  - {kind: node, name: node-2, cpus: 2, zone: b, labels: {example.com/model: r, example.com/rack: r1}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1, sharing: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 6}}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x, weight: 1}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y, weight: 2}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: create, of: quota, name: a-y, spec: {role: a/y, limits: {cpus: 4}}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: fill11, role: b, instances: 4, cpus: 1, priority: 1, spec: {}}
  - {kind: job, name: fill12, role: b, instances: 3, cpus: 1, team: blue, spec: {}}
  - {kind: create, of: budget, name: budget13, spec: {selector: {matchLabels: {team: blue}}, minAvailable: 2}}
  - {kind: wait, seconds: 4}
  - {kind: job, name: urgent14, role: a/x, instances: 2, cpus: 1, tier: production, team: blue, isGuest: true, spec: {}}
  - {kind: job, name: urgent15, role: a/y, instances: 2, cpus: 1, team: blue, isAdhoc: true, runSeconds: 6, isGuest: true, priority: 9, spec: {}}
  - {kind: wait, seconds: 4}
  - {kind: job, name: rival16, role: a/y, instances: 1, cpus: 0.5, tier: production, priority: 9, team: blue, isAdhoc: true, runSeconds: 40, spec: {}}
  - {kind: rest}
