name: production waits if a budget keeps one victim and a fair share the other, whichever it names
seed: '1'
reference: untidy
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: job, name: budgeted, role: a, instances: 3, cpus: 1}
  - {kind: job, name: lone, role: b, instances: 1, cpus: 1, isGuest: true}
  - {kind: create, of: budget, name: all, spec: {selector: {matchLabels: {app: budgeted}}, minAvailable: 3}}
  - {kind: rest}
  - {kind: job, name: urgent, role: a, instances: 1, cpus: 1, tier: production}
  - {kind: rest}
