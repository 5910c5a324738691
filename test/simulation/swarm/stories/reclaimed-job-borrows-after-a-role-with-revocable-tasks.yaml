name: a reclaimed job borrows again only after an entitled task whose role also runs revocable tasks
seed: '1'
policy: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 0}
actions:
  - {kind: node, name: node-1, cpus: 3}
  - {kind: node, name: node-2, cpus: 3}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: wait, seconds: 3}
  - {kind: lend, millis: 1500}
  - {kind: job, name: service, role: a, instances: 2, cpus: 2}
  - {kind: job, name: borrower, role: b, instances: 2, cpus: 1.5, tier: revocable}
  - {kind: wait, seconds: 10}
  - {kind: job, name: batch, role: b, instances: 8, cpus: 2, isAdhoc: true, runSeconds: 5}
  - {kind: rest}
