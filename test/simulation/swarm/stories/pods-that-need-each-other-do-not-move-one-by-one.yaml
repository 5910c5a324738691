name: Pods that must share a node do not move one by one
seed: '1'
moves: true
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: job, name: pair, role: a, instances: 2, cpus: 1, near: {app: pair, per: host}, isGuest: true, surges: true}
  - {kind: wait, seconds: 5}
  - {kind: node, name: node-2, cpus: 2}
  - {kind: job, name: large, role: a, instances: 1, cpus: 4}
  - {kind: wait, seconds: 120}
