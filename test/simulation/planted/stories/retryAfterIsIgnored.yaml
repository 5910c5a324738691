name: 'notices: Retry-After is ignored'
seed: '39'
actions:
  - {kind: node, name: node-1, cpus: 2, zone: b, labels: {example.com/model: p, example.com/rack: r1}, gpus: 2}
  - {kind: node, name: node-2, cpus: 2, zone: b, labels: {example.com/model: q, example.com/rack: r2}, taint: dedicated}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 2}}
  - {kind: rest}
  - {kind: job, name: fill11, role: b, instances: 3, cpus: 0.25, gpus: 1, isAdhoc: true, spec: {}}
  - {kind: rest}
  - {kind: create, of: role, name: lab, spec: {path: lab, preemption: {enabled: true}}}
  - {kind: create, of: role, name: lab-a, spec: {path: lab/a, preemption: {enabled: true}}}
  - {kind: job, cpus: 1, tolerates: [lab], name: holder, role: lab/a, instances: 2}
  - {kind: rest}
  - {kind: create, of: quota, name: lab, spec: {role: lab, limits: {cpus: 1}, force: false}}
  - {kind: rest}
  - {kind: job, cpus: 1, tolerates: [lab], name: challenger, role: lab/a, instances: 1, tier: production}
  - {kind: rest}
  - {kind: night, jobs: [{name: cron0, spec: {schedule: '* * * * *', timeZone: Mars/Base}, due: LongWait, format: Alertmanager, token: blue}, {name: cron1, spec: {schedule: 0 0 30 2 *}, due: LongWait, format: Slack, token: red}, {name: cron2, spec: {onDemand: true}, role: misspelt, due: LongWait, format: Mezzo, token: blue}], refusals: [{status: 429, retryAfter: '18'}]}
