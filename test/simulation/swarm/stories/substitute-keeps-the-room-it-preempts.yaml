name: an old instance that stays for a missing one gets the room that its update preempts
seed: '2'
lagMs: 200
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: node, name: node-2, cpus: 4}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: job, name: web, role: a, instances: 2, cpus: 3, tier: production, minAvailable: 1, spec: {update: {watchSeconds: 0, maxSurge: 1}}}
  - {kind: foreignPod, name: blocker, node: node-1, cpus: 1, stopSeconds: 0}
  - {kind: job, name: fill, role: a, instances: 1, cpus: 1, nodeSelector: {kubernetes.io/hostname: node-1}}
  - {kind: rest}
  - {kind: node, name: node-3, cpus: 4}
  - {kind: resize, name: web, cpus: 4}
  - {kind: wait, seconds: 9}
  - {kind: delete, of: pod, name: blocker}
  - {kind: wait, seconds: 2}
  - {kind: drain, name: node-2}
  - {kind: rest}
