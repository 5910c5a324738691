name: 'notices: an alert is not repeated'
seed: '0'
actions:
  - {kind: node, name: node-1, cpus: 2, zone: a, labels: {example.com/model: p, example.com/rack: r1}}
  - {kind: node, name: node-2, cpus: 4, zone: a, labels: {example.com/model: q, example.com/rack: r1}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: create, of: role, name: c, spec: {path: c, weight: 1, preemption: {enabled: false}}}
  - {kind: foreignPod, name: foreign11, node: node-1, cpus: 1, avoids: {app: foreign11, per: host}}
  - {kind: foreignPod, name: foreign12, node: node-2, cpus: 1.5, avoids: {app: foreign12, per: host}}
  - {kind: rest}
  - {kind: job, name: fill13, role: a, instances: 4, cpus: 1, avoids: {app: foreign11, per: host}, neverStops: true, spec: {}}
  - {kind: job, name: fill14, role: c, instances: 1, cpus: 1, tolerates: [dedicated], hostPort: 8080, neverStops: true, spec: {}}
  - {kind: job, name: fill15, role: b, instances: 2, cpus: 1, tolerates: [dedicated], avoids: {app: fill15, per: host}, neverStops: true, isAdhoc: true, spec: {}}
  - {kind: create, of: role, name: lab, spec: {path: lab, preemption: {enabled: true}}}
  - {kind: create, of: role, name: lab-b, spec: {path: lab/b, preemption: {enabled: true}}}
  - {kind: rest}
  - {kind: create, of: reservation, name: lab, spec: {role: lab/b, agent: node-lab, resources: {cpus: 1}}}
  - {kind: rest}
  - {kind: job, cpus: 1, tolerates: [lab], name: challenger, role: lab/b, instances: 1, tier: preemptible}
  - {kind: rest}
  - {kind: edit, of: node, name: node-lab, spec: {unschedulable: true}}
  - {kind: rest}
  - {kind: night, jobs: [{name: cron0, spec: {schedule: '* * * * *'}, format: Mezzo, token: expired}, {name: cron0-b, spec: {after: [{job: cron0}], suspend: true}, format: Slack}, {name: cron1, spec: {schedule: '* * * * *'}, hangs: true, due: RunSkipped, format: Alertmanager, token: expired}, {name: cron2, spec: {after: [{job: misspelt}]}, due: LongWait, format: Alertmanager, token: blue}, {name: cron3, spec: {after: [{job: cron3-b}]}, due: LongWait, format: Slack, token: blue}, {name: cron3-b, spec: {after: [{job: cron3}]}, due: LongWait, format: Slack}, {name: cron4, spec: {schedule: '* * * * *', suspend: true}, format: Slack, token: red}, {name: cron5, spec: {onDemand: true}, role: misspelt, due: LongWait, format: Slack, token: red}, {name: cron6, spec: {schedule: '* * * * *', suspend: true}, format: Alertmanager, token: red}, {name: cron7, spec: {schedule: 0 0 30 2 *}, due: LongWait, format: Mezzo, token: expired}], refusals: []}
