name: 'reclaim: no borrower gives way to the owners'
seed: '1'
actions:
  - {kind: node, name: node-1, cpus: 2}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: wait, seconds: 3}
  - {kind: lend, millis: 1000}
  - {kind: job, name: borrower, role: a, instances: 2, cpus: 0.5, tier: revocable}
  - {kind: rest}
  - {kind: shortage, resource: memory}
  - {kind: rest}
