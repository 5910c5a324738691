name: 'recount: _ the Pods per domain differ for _'
seed: '0'
actions:
  - {kind: node, name: node-1, cpus: 2}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: job, name: fill15, role: b, instances: 2, cpus: 1, avoids: {app: fill15, per: host}}
  - {kind: rest}
