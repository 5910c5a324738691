name: 'outcome: an update goes on after too many failures'
seed: '3'
actions:
  - {kind: node, name: node-ops, cpus: 0.375}
  - {kind: create, of: role, name: ops, spec: {path: ops}}
  - {kind: job, name: wiki, role: ops, cpus: 0.025, instances: 1}
  - {kind: wait, seconds: 12}
  - {kind: image, name: wiki, image: broken}
  - {kind: wait, seconds: 60}
