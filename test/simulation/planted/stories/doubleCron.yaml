name: 'cron: a scheduled time has two runs'
seed: '5'
actions:
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x, weight: 1}}
  - {kind: create, of: role, name: a-x-q, spec: {path: a/x/q, weight: 3}}
  - {kind: create, of: cron, name: cron14, spec: {schedule: '* * * * *', collisionPolicy: CancelNew, jobTemplate: {spec: {role: a/x/q, tier: preemptible, maxRetries: 20, podTemplate: {metadata: {labels: {app: cron14}}, spec: {containers: [{name: main, image: app:1, env: [{name: SIM_DURATION_SECONDS, value: '90'}], resources: {requests: {cpu: 500m, memory: 64Mi}, limits: {cpu: 500m, memory: 64Mi}}}], terminationGracePeriodSeconds: 2}}}}}}
  - {kind: wait, seconds: 60, until: a run is created}
