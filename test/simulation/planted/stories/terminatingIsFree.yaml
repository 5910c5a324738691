name: 'capacity: a node is above its capacity'
seed: '0'
actions:
  - {kind: node, name: node-2, cpus: 4}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: foreignPod, name: foreign12, node: node-2, cpus: 1.5, avoids: {app: foreign12, per: host}}
  - {kind: job, name: fill13, role: a, instances: 4, cpus: 1}
  - {kind: delete, of: pod, name: foreign12}
  - {kind: rest}
