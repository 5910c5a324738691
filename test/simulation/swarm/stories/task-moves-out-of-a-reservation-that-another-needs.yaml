name: a task moves out of a Reservation, if a guarantee leaves a waiting task no other room
seed: '1198'
policy: {reclaim: Never, afterSeconds: 2, minRunSeconds: 0}
moves: true
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: create, of: role, name: b, spec: {path: b}}
  - {kind: create, of: quota, name: b, spec: {role: b, guarantees: {cpus: 3}}}
  - {kind: create, of: reservation, name: kept, spec: {role: a, resources: {cpus: 1}, agent: node-1}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: small, role: a, instances: 1, cpus: 1, tolerates: [dedicated], spec: {update: {maxSurge: 1}}}
  - {kind: wait, seconds: 3}
  - {kind: node, name: node-2, cpus: 2, taint: dedicated}
  - {kind: job, name: late, role: a, instances: 1, cpus: 1}
  - {kind: rest}
