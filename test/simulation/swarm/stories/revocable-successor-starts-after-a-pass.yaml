name: a revocable successor starts in its held room although a pass comes before its launch
seed: '2'
failureRate: 0.3
actions:
  - {kind: node, name: node-1, cpus: 2}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: wait, seconds: 3}
  - {kind: lend, millis: 1000}
  - {kind: job, name: borrower, role: a, instances: 2, cpus: 0.5, tier: revocable}
  - {kind: rest}
  - {kind: restart, name: borrower}
  - {kind: rest}
