name: 'needless: a running and wanted Pod is stopped'
seed: '408'
actions:
  - {kind: node, name: node-1, cpus: 3}
  - {kind: create, of: role, name: c, spec: {path: c, weight: 1}}
  - {kind: job, name: fill13, role: c, instances: 2, cpus: 1, isAdhoc: true, spec: {gang: {minCount: 2, timeoutSeconds: 10}, maxRunSeconds: 60}}
  - {kind: wait, seconds: 4}
  - {kind: finish, app: fill13}
  - {kind: wait, seconds: 25}
