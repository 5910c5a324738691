name: a gang that loses its tasks in an update without room returns to the template that has worked
seed: '1'
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: create, of: role, name: b, spec: {path: b}}
  - {kind: foreignPod, name: blocker, node: node-1, cpus: 2, stopSeconds: 0}
  - {kind: job, name: train, role: b, instances: 2, cpus: 1, spec: {gang: {minCount: 2}}}
  - {kind: wait, seconds: 20}
  - {kind: resize, name: train, cpus: 2}
  - {kind: wait, seconds: 1}
  - {kind: evict, app: train}
  - {kind: evict, app: train}
  - {kind: rest}
