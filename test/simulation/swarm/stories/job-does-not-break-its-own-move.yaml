name: A job does not take the new place of a task while others must still move for it
seed: '96600922'
moves: true
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: node, name: node-2, cpus: 4}
  - {kind: node, name: node-3, cpus: 4}
  - {kind: node, name: node-4, cpus: 4}
  - {kind: foreignPod, name: blocker11, node: node-1, cpus: 2, stopSeconds: 0}
  - {kind: foreignPod, name: blocker12, node: node-2, cpus: 3, stopSeconds: 0}
  - {kind: foreignPod, name: blocker13, node: node-3, cpus: 3, stopSeconds: 0}
  - {kind: foreignPod, name: blocker14, node: node-4, cpus: 2, stopSeconds: 0}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 3, sharing: {reclaim: FairShare, afterSeconds: 3, minRunSeconds: 10}}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x, weight: 1}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y, weight: 2}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 2}}
  - {kind: framework, role: a/y, tier: preemptible, cpus: 1, tasks: 3, framework: {answerMs: 10, sendsNoRequest: true}}
  - {kind: job, name: small15, role: a/x, instances: 4, cpus: 1, isAdhoc: true, runSeconds: 6}
  - {kind: job, name: small16, role: b, instances: 2, cpus: 1, isGuest: true}
  - {kind: wait, seconds: 4}
  - {kind: delete, of: pod, name: blocker11}
  - {kind: delete, of: pod, name: blocker12}
  - {kind: delete, of: pod, name: blocker13}
  - {kind: delete, of: pod, name: blocker14}
  - {kind: job, name: large17, role: b, instances: 1, cpus: 3}
  - {kind: wait, seconds: 8, until: a move begins}
  - {kind: job, name: large18, role: b, instances: 2, cpus: 4, tier: production}
  - {kind: window, name: window19, mode: Freeze, nodes: [node-1], seconds: 36000}
  - {kind: wait, seconds: 30}
