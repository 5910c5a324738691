name: 'convergence: a scheduled time has no run'
seed: '0'
actions:
  - {kind: create, of: role, name: ops, spec: {path: ops}}
  - {kind: create, of: cron, name: cron14, spec: {schedule: '* * * * *', collisionPolicy: Allow, startingDeadlineSeconds: 120, jobTemplate: {spec: {role: ops, maxRetries: 5, template: {image: app:1, resources: {cpus: 25m, mem: 128Mi}, killGraceSeconds: 5, env: [{name: SIM_DURATION_SECONDS, value: '5'}, {name: SIM_EXIT_CODE, value: '0'}]}}}}}
  - {kind: wait, seconds: 90}
