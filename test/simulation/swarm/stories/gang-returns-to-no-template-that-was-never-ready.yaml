name: a gang whose update finds no room does not return to a template that was never ready
seed: '1'
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: create, of: role, name: b, spec: {path: b}}
  - {kind: foreignPod, name: blocker, node: node-1, cpus: 1, stopSeconds: 0}
  - {kind: node, name: node-2, cpus: 4, taint: dedicated}
  - {kind: job, name: train, role: b, instances: 2, cpus: 1, spec: {gang: {minCount: 2}}}
  - {kind: wait, seconds: 3}
  - {kind: resize, name: train, cpus: 4}
  - {kind: rest}
