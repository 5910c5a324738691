name: 'convergence: a scheduled time has no run'
seed: '1'
actions:
  - {kind: node, name: node-1, cpus: 2}
  - {kind: create, of: role, name: ops, spec: {path: ops}}
  - {kind: create, of: cron, name: cron11, spec: {schedule: '* * * * *', collisionPolicy: Allow, startingDeadlineSeconds: 120, jobTemplate: {spec: {role: ops, template: {image: 'app:1', resources: {cpus: 1, mem: 64Mi}}}}}}
  - {kind: wait, seconds: 100}
