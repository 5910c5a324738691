name: 'reason: the budget is not named'
seed: '2'
reference: untidy
actions:
  - {kind: node, name: node-1, cpus: 3}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x, weight: 1}}
  - {kind: create, of: role, name: a-x-p, spec: {path: a/x/p, weight: 1}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 3}}
  - {kind: job, name: fill13, role: a/x/p, instances: 4, cpus: 2}
  - {kind: create, of: budget, name: budget15, spec: {selector: {matchLabels: {app: fill13}}, minAvailable: 4}}
  - {kind: rest}
  - {kind: job, name: urgent16, role: b, instances: 1, cpus: 2, tier: production, priority: 9, memGi: 1, tolerates: [dedicated], spec: {}}
  - {kind: rest}
