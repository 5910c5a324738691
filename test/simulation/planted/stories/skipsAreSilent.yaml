name: 'notices: a CronJob that does not run sends no notice'
seed: '28'
actions:
  - {kind: night, jobs: [{name: cron0, spec: {schedule: '* * * * *'}, hangs: true, due: RunSkipped, format: Mezzo}, {name: cron1, spec: {after: [{job: misspelt}]}, due: LongWait, format: Mezzo, token: red}, {name: cron2, spec: {onDemand: true}, role: misspelt, due: LongWait, format: Alertmanager, token: red}], refusals: [{status: 429, retryAfter: '20'}, {status: 429, retryAfter: '18'}]}
