name: a replica moves although another one, which has been replaced, is stuck in Terminating
seed: '1'
moves: true
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: node, name: node-2, cpus: 4}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: foreignPod, name: blocker1, node: node-1, cpus: 3, stopSeconds: 0}
  - {kind: foreignPod, name: blocker2, node: node-2, cpus: 3, stopSeconds: 0}
  - {kind: wait, seconds: 3}
  - {kind: job, name: web, role: a, instances: 2, cpus: 1, neverStops: true, isGuest: true, tier: preemptible}
  - {kind: wait, seconds: 4}
  - {kind: delete, of: pod, name: blocker1}
  - {kind: delete, of: pod, name: blocker2}
  - {kind: node, name: node-3, cpus: 1}
  - {kind: node, name: node-4, cpus: 1}
  - {kind: wait, seconds: 3}
  - {kind: job, name: large, role: a, instances: 2, cpus: 4, isAdhoc: true, runSeconds: 15}
  - {kind: rest}
