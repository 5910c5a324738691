name: a production framework takes no last Pod of a Deployment within its share of a pool
seed: '1'
reference: pools
actions:
  - {kind: node, name: node-1, cpus: 2}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: create, of: role, name: b, spec: {path: b}}
  - {kind: job, name: web, role: b, instances: 1, cpus: 1, isGuest: true, surges: true, staysWhole: true, spec: {}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: grower, role: a, tier: production, cpus: 1, instances: 2, framework: {answerMs: 300}}
  - {kind: wait, seconds: 20}
  - {kind: wait, seconds: 30}
