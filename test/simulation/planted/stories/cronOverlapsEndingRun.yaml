name: 'cron: two runs of a CronJob overlap'
seed: '7'
actions:
  - {kind: node, name: node-1, cpus: 4, zone: a, labels: {example.com/model: p, example.com/rack: r1}}
  - {kind: node, name: node-2, cpus: 4, zone: a, labels: {example.com/model: q, example.com/rack: r1}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 3, sharing: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 0}}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x, weight: 1}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y, weight: 1}}
  - {kind: create, of: budget, name: budget15, spec: {selector: {matchLabels: {team: blue}}, minAvailable: 1}}
  - {kind: wait, seconds: 4}
  - {kind: create, of: cron, name: cron16, spec: {schedule: '* * * * *', collisionPolicy: KillExisting, jobTemplate: {spec: {role: a/x, tier: production, maxRetries: 20, podTemplate: {metadata: {labels: {app: cron16}}, spec: {containers: [{name: main, image: app:1, env: [{name: SIM_DURATION_SECONDS, value: '90'}], resources: {requests: {cpu: 1000m, memory: 64Mi}, limits: {cpu: 1000m, memory: 64Mi}}}], terminationGracePeriodSeconds: 2}}}}}}
  - {kind: wait, seconds: 60, until: a run is created}
  - {kind: window, name: window17, mode: Drain, nodes: [node-3, '@held'], seconds: 36000}
  - {kind: wait, seconds: 8, until: a task is stopped}
  - {kind: wait, seconds: 65}
  - {kind: edit, of: cron, name: cron16, spec: {suspend: true}}
  - {kind: rest}
