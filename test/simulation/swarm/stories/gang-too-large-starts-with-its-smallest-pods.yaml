name: a gang whose oldest Pods can never fit together starts with its smallest ones
seed: '9501359'
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: job, name: first, role: a, instances: 1, cpus: 4, isAdhoc: true, runSeconds: 15, tier: production}
  - {kind: wait, seconds: 3}
  - {kind: job, name: ring, role: a, instances: 3, cpus: 1, isGuest: true, surges: true, tier: preemptible, spec: {gang: {minCount: 3, timeoutSeconds: 10}}}
  - {kind: wait, seconds: 3}
  - {kind: resize, name: ring, cpus: 2}
  - {kind: wait, seconds: 25}
  - {kind: breakGang, closes: itsNodes}
  - {kind: wait, seconds: 18}
  - {kind: openNodes}
  - {kind: rest}
