name: 'needless: a running and wanted Pod is stopped'
seed: '2'
actions:
  - {kind: node, name: node-ops, cpus: 0.375}
  - {kind: create, of: role, name: ops, spec: {path: ops}}
  - {kind: job, name: wiki, role: ops, cpus: 0.025, instances: 2}
  - {kind: wait, seconds: 6}
  - {kind: unreadable, seconds: 30, of: service, name: wiki}
  - {kind: fault, how: kill, hits: all, seconds: 1}
  - {kind: rest}
