name: a move keeps no room idle because the clock of the new node is ahead
# With this seed, the clock of node-1 is 90 seconds ahead.
seed: '92001581'
moves: true
actions:
  - {kind: node, name: node-1, cpus: 8}
  - {kind: node, name: node-2, cpus: 8}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: foreignPod, name: blocker, node: node-1, cpus: 6, stopSeconds: 0}
  - {kind: foreignPod, name: fixed, node: node-1, cpus: 2}
  - {kind: wait, seconds: 2}
  - {kind: job, name: small, role: a, instances: 1, cpus: 4, minAvailable: 1, spec: {update: {maxSurge: 1}}}
  - {kind: wait, seconds: 3}
  - {kind: delete, of: pod, name: blocker}
  - {kind: wait, seconds: 2}
  - {kind: node, name: node-3, cpus: 7}
  - {kind: job, name: large, role: a, instances: 2, cpus: 7, isAdhoc: true, spec: {gang: {minCount: 2}}}
  - {kind: wait, seconds: 40, until: a move begins}
  - {kind: job, name: late, role: a, instances: 1, cpus: 7, isAdhoc: true}
  - {kind: wait, seconds: 50}
