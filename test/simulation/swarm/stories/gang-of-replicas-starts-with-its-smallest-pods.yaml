name: a Deployment's gang starts with its smallest Pods, while its oldest ones lack room
seed: '1'
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: foreignPod, name: other, node: node-1, cpus: 1.5}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: job, name: ring, role: a, instances: 3, cpus: 1, isGuest: true, surges: true, tier: preemptible, spec: {gang: {minCount: 2, timeoutSeconds: 10}}}
  - {kind: wait, seconds: 10}
  - {kind: resize, name: ring, cpus: 2}
  - {kind: wait, seconds: 1}
  - {kind: job, name: urgent, role: a, instances: 1, cpus: 2, isAdhoc: true, runSeconds: 15, tier: production}
  - {kind: rest}
