name: a framework's turn on a divided agent leaves nothing in the ledger if it has no task for the room
seed: '91201496'
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: node, name: node-2, cpus: 4}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1, sharing: {reclaim: FairShare, afterSeconds: 30, minRunSeconds: 300, halfLifeSeconds: 60}}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y, weight: 2}}
  - {kind: create, of: quota, name: a, spec: {role: a, limits: {cpus: 6}, force: true}}
  - {kind: job, name: small16, role: a/y, instances: 2, cpus: 1}
  - {kind: wait, seconds: 2}
  - {kind: create, of: role, name: bare, spec: {path: bare, namespaces: [admitted]}}
  - {kind: tenant, name: eager, controller: Deployment, namespace: admitted, replicas: 1, role: bare, tier: production, priority: 5}
  - {kind: create, of: cron, name: cron17, spec: {schedule: '* * * * *', collisionPolicy: KillExisting, jobTemplate: {spec: {role: a/y, tier: production, maxRetries: 20, podTemplate: {metadata: {labels: {app: cron17}}, spec: {containers: [{name: main, image: app:1, env: [{name: SIM_DURATION_SECONDS, value: '5'}], resources: {requests: {cpu: 2000m, memory: 64Mi}, limits: {cpu: 2000m, memory: 64Mi}}}], terminationGracePeriodSeconds: 2}}}}}}
  - {kind: job, name: large18, role: a/y, instances: 1, cpus: 3}
  - {kind: job, name: large19, role: a/y, instances: 2, cpus: 3}
  - {kind: job, name: job20, role: a/y, instances: 3, cpus: 3, framework: {answerMs: 10000}}
  - {kind: wait, seconds: 4}
  - {kind: evict, app: large18}
  - {kind: wait, seconds: 180}
