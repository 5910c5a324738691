name: 'crash: the operator logged: error "illegal task transition" _'
seed: '0'
hasStandby: true
hasSkew: true
actions:
  - {kind: node, name: node-1, cpus: 2, zone: a, labels: {example.com/model: p, example.com/rack: r1}}
  - {kind: node, name: node-2, cpus: 2, zone: b, labels: {example.com/model: p, example.com/rack: r1}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 3}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x, weight: 2}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y, weight: 1}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: create, of: quota, name: a-y, spec: {role: a/y, limits: {cpus: 1}}}
  - {kind: create, of: quota, name: a, spec: {role: a, limits: {cpus: 2}}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: fill11, role: a/x, instances: 2, cpus: 1, spec: {}}
  - {kind: job, name: fill12, role: a, instances: 2, cpus: 2, isAdhoc: true, runSeconds: 15, spec: {}}
  - {kind: wait, seconds: 4}
  - {kind: node, name: node-ops, cpus: 0.375}
  - {kind: create, of: role, name: ops, spec: {path: ops}}
  - {kind: create, of: quota, name: ops, spec: {role: ops, limits: {cpus: 500m}}}
  - {kind: claim, name: data}
  - {kind: job, name: wiki, role: ops, tier: production, cpus: 0.025, instances: 1, spec: {}}
  - {kind: job, name: errand13, role: ops, tier: production, cpus: 0.025, instances: 3, isAdhoc: true, runSeconds: 3, spec: {template: {image: app:1, resources: {cpus: 25m, mem: 128Mi}, killGraceSeconds: 5, env: [{name: SIM_DURATION_SECONDS, value: '3'}, {name: SIM_EXIT_CODE, value: '0'}]}, maxRetries: 50}}
  - {kind: wait, seconds: 2}
  - {kind: fault, how: kill, hits: leader, seconds: 2}
  - {kind: wait, seconds: 2}
  - {kind: create, of: cron, name: cron14, spec: {schedule: '* * * * *', collisionPolicy: Allow, startingDeadlineSeconds: 120, jobTemplate: {spec: {role: ops, maxRetries: 5, template: {image: app:1, resources: {cpus: 25m, mem: 128Mi}, killGraceSeconds: 5, env: [{name: SIM_DURATION_SECONDS, value: '5'}, {name: SIM_EXIT_CODE, value: '0'}]}}}}}
  - {kind: wait, seconds: 90}
  - {kind: edit, of: cron, name: cron14, spec: {suspend: true}}
  - {kind: create, of: cron, name: cron15, spec: {schedule: '* * * * *', collisionPolicy: KillExisting, jobTemplate: {spec: {role: a, tier: preemptible, maxRetries: 20, podTemplate: {metadata: {labels: {app: cron15}}, spec: {containers: [{name: main, image: app:1, env: [{name: SIM_DURATION_SECONDS, value: '5'}], resources: {requests: {cpu: 500m, memory: 64Mi}, limits: {cpu: 500m, memory: 64Mi}}}], terminationGracePeriodSeconds: 2}}}}}}
  - {kind: wait, seconds: 60, until: a run is created}
  - {kind: edit, of: service, name: fill11, spec: {instances: 1}}
  - {kind: wait, seconds: 1}
