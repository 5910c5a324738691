name: A task moves out of the zone in which it keeps another from starting
seed: '1'
moves: true
actions:
  - {kind: node, name: node-1, cpus: 4, zone: a}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: job, name: small, role: a, instances: 1, cpus: 1, spec: {movable: true, update: {watchSeconds: 0, maxSurge: 1}}}
  - {kind: wait, seconds: 5}
  - {kind: node, name: node-2, cpus: 1, zone: a}
  - {kind: node, name: node-3, cpus: 2, zone: b}
  - {kind: job, name: large, role: a, instances: 1, cpus: 3, avoids: {app: small, per: zone}}
  - {kind: rest}
