name: 'reclaim: an entitled task is reclaimed'
seed: '3'
policy: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 0}
reference: sharing
actions:
  - {kind: node, name: node-1, cpus: 4, zone: a, labels: {example.com/model: p, example.com/rack: r1}}
  - {kind: node, name: node-2, cpus: 4, zone: a, labels: {example.com/model: q, example.com/rack: r1}}
  - {kind: node, name: node-3, cpus: 2, zone: b, labels: {example.com/model: r, example.com/rack: r2}}
  - {kind: node, name: node-4, cpus: 2, zone: b, labels: {example.com/model: p, example.com/rack: r1}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1, sharing: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 3}}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x, weight: 1}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y, weight: 3}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: create, of: quota, name: b, spec: {role: b, limits: {cpus: 5}}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: fill11, role: b, instances: 3, cpus: 1, spec: {}}
  - {kind: job, name: fill12, role: b, instances: 4, cpus: 2, isAdhoc: true, runSeconds: 15, spec: {}}
  - {kind: job, name: fill13, role: a/y, instances: 1, cpus: 1, spec: {}}
  - {kind: create, of: budget, name: budget14, spec: {selector: {matchLabels: {app: fill11}}, minAvailable: 3}}
  - {kind: create, of: budget, name: budget15, spec: {selector: {matchLabels: {app: fill13}}, minAvailable: 1}}
  - {kind: wait, seconds: 4}
  - {kind: job, name: rival16, role: a/x, instances: 3, cpus: 2, priority: 9, team: blue, spec: {}}
