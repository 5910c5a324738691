name: 'notices: a notice has another receiver''s address or login'
seed: '19'
actions:
  - {kind: node, name: node-1, cpus: 4, zone: b, labels: {example.com/model: p, example.com/rack: r1}}
  - {kind: night, jobs: [{name: cron0, spec: {schedule: '* * * * *', timeZone: Mars/Base}, due: LongWait, format: Slack}, {name: cron1, spec: {after: [{job: cron1-b}]}, due: LongWait, format: Slack, token: red}, {name: cron1-b, spec: {after: [{job: cron1}]}, due: LongWait, format: Alertmanager}, {name: cron2, spec: {schedule: 0 0 30 2 *}, due: LongWait, format: Alertmanager, token: expired}, {name: cron3, spec: {schedule: '* * * * *', timeZone: Mars/Base}, due: LongWait, format: Mezzo, token: blue}, {name: cron4, spec: {schedule: '* * * * *'}, format: Alertmanager}, {name: cron4-b, spec: {after: [{job: cron4}], suspend: true}, format: Mezzo}], refusals: [], killAfterMs: 24089}
