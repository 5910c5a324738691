name: the larger successor of a guest in a gang starts on another node
seed: '1'
actions:
  - {kind: node, name: node-1, cpus: 2, zone: a}
  - {kind: create, of: role, name: c, spec: {path: c}}
  - {kind: create, of: quota, name: c, spec: {role: c, limits: {cpus: 2}}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: web, role: c, instances: 2, cpus: 0.5, stopSeconds: 6, isGuest: true, spec: {gang: {minCount: 2, timeoutSeconds: 20}}}
  - {kind: wait, seconds: 10}
  - {kind: foreignPod, name: other, node: node-1, cpus: 1}
  - {kind: node, name: node-2, cpus: 4, zone: a}
  - {kind: wait, seconds: 3}
  - {kind: resize, name: web, cpus: 1.5}
  - {kind: rest}
