# node-2 rejects every Pod with GPUs. The rejection of the moved task pauses its devices, and breaks that task's hold.
name: a move that has served its instance is completed although its task finds a broken node
seed: '2'
lagMs: 200
moves: true
policy: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 300}
actions:
  - {kind: node, name: node-1, cpus: 4, gpus: 8}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: wait, seconds: 2}
  - {kind: job, name: mover, role: a, instances: 1, cpus: 0.25, gpus: 1, isAdhoc: true, spec: {movable: true, maxRetries: 3}}
  - {kind: wait, seconds: 3}
  - {kind: node, name: node-2, cpus: 4, gpus: 4, labels: {example.com/model: q}}
  - {kind: nodeBreaks, name: node-2, defect: rejectsPods}
  - {kind: job, name: early, role: a, instances: 2, cpus: 0.25, gpus: 1, nodeSelector: {example.com/model: q}}
  - {kind: job, name: large, role: a, instances: 1, cpus: 1, gpus: 8, isAdhoc: true}
  - {kind: wait, seconds: 10}
