name: a rollout that cannot go on keeps no free room from other work
seed: '225'
policy: {reclaim: FairShare, afterSeconds: 3, minRunSeconds: 0}
actions:
  - {kind: node, name: node-1, cpus: 4, zone: a, labels: {example.com/model: p, example.com/rack: r1}}
  - {kind: node, name: node-2, cpus: 2, zone: a, labels: {example.com/model: r, example.com/rack: r2}}
  - {kind: node, name: node-3, cpus: 2, zone: a, labels: {example.com/model: q, example.com/rack: r2}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 3}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 2}}
  - {kind: create, of: role, name: c, spec: {path: c, weight: 2}}
  - {kind: wait, seconds: 3}
  - {kind: framework, role: a, tier: preemptible, cpus: 1, tasks: 3}
  - {kind: job, name: shop11, role: c, instances: 1, cpus: 1, tier: production, team: blue, spec: {}}
  - {kind: job, name: legacy12, role: c, instances: 1, cpus: 1, stopSeconds: 12, isGuest: true, tier: production, spec: {}}
  - {kind: wait, seconds: 2}
  - {kind: job, name: fill13, role: a, instances: 3, cpus: 1, priority: 1, isGuest: true, spec: {}}
  - {kind: job, name: fill14, role: b, instances: 3, cpus: 1, priority: 9, stopSeconds: 12, spec: {}}
  - {kind: create, of: budget, name: budget15, spec: {selector: {matchLabels: {app: legacy12}}, minAvailable: 1}}
  - {kind: wait, seconds: 4}
  - {kind: resize, name: fill13, cpus: 2}
  - {kind: rest}
