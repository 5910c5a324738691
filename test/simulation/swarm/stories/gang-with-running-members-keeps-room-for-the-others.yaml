name: production evicts other tasks rather than take the room that a running gang holds for its lost members
seed: '95000231'
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: node, name: node-2, cpus: 2}
  - {kind: create, of: role, name: c, spec: {path: c}}
  - {kind: job, name: fill12, role: c, instances: 4, cpus: 0.5, spec: {gang: {minCount: 4, timeoutSeconds: 10}}}
  - {kind: job, name: fill13, role: c, instances: 2, cpus: 1, priority: 1}
  - {kind: create, of: cron, name: cron20, spec: {schedule: '* * * * *', collisionPolicy: KillExisting, jobTemplate: {spec: {role: c, tier: production, maxRetries: 20, podTemplate: {metadata: {labels: {app: cron20}}, spec: {containers: [{name: main, image: app:1, env: [{name: SIM_DURATION_SECONDS, value: '90'}], resources: {requests: {cpu: 2000m, memory: 64Mi}, limits: {cpu: 2000m, memory: 64Mi}}}], terminationGracePeriodSeconds: 2}}}}}}
  - {kind: wait, seconds: 60, until: a run is created}
  - {kind: nodeDies, name: node-2}
  - {kind: wait, seconds: 1}
