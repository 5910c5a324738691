name: an instance that was never ready and stops slowly preempts under a new number
seed: '7900185'
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: node, name: node-2, cpus: 4}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: low, role: a, instances: 1, cpus: 1, nodeSelector: {kubernetes.io/hostname: node-2}}
  - {kind: rest}
  - {kind: job, name: large, role: a, instances: 1, cpus: 4, priority: 5}
  - {kind: wait, seconds: 1}
  - {kind: nodeDies, name: node-1, awaySeconds: 270}
  - {kind: wait, seconds: 10}
  - {kind: window, name: drain, mode: Drain, nodes: [node-1], seconds: 36000}
  - {kind: rest}
