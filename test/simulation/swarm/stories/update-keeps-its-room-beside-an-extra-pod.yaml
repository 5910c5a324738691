name: a ServiceJob that restarts while a rollout of its role has the turn keeps its room
seed: '1'
policy: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 0}
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: create, of: role, name: b, spec: {path: b}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: cart, role: a, instances: 1, cpus: 1, isGuest: true, surges: true}
  - {kind: job, name: search, role: a, instances: 1, cpus: 1, stopSeconds: 2}
  - {kind: job, name: steady, role: b, instances: 2, cpus: 1, isAdhoc: true}
  - {kind: wait, seconds: 15}
  - {kind: brokenRollout, name: cart}
  - {kind: wait, seconds: 20}
  - {kind: restart, name: search}
  - {kind: wait, seconds: 60}
  - {kind: rest}
