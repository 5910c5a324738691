name: the audit of the ledger accepts lent CPU that is held for a successor
seed: '1'
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: wait, seconds: 3}
  - {kind: lend, millis: 2000}
  - {kind: job, name: borrower, role: a, instances: 1, cpus: 0.5, tier: revocable, stopSeconds: 70}
  - {kind: rest}
  - {kind: resize, name: borrower, cpus: 1.5}
  - {kind: rest}
