name: 'needless: a running and wanted Pod is stopped'
seed: '1'
actions:
  - {kind: node, name: node-1, cpus: 2}
  - {kind: create, of: role, name: ops, spec: {path: ops}}
  - {kind: job, name: wiki, role: ops, cpus: 1, instances: 1}
  - {kind: wait, seconds: 8}
  - {kind: unreadable, of: service, name: wiki, seconds: 30}
  - {kind: killOperator}
  - {kind: rest}
