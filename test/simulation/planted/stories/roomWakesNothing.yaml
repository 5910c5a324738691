name: 'recount: _ the obstacle of _ is gone, but the operator has room'
seed: '0'
actions:
  - {kind: node, name: node-1, cpus: 2}
  - {kind: node, name: node-2, cpus: 4}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: create, of: role, name: c, spec: {path: c, weight: 1, preemption: {enabled: false}}}
  - {kind: foreignPod, name: foreign12, node: node-2, cpus: 1.5, avoids: {app: foreign12, per: host}}
  - {kind: job, name: fill13, role: a, instances: 4, cpus: 1}
  - {kind: job, name: fill14, role: c, instances: 1, cpus: 1}
  - {kind: rest}
  - {kind: delete, of: pod, name: foreign12}
  - {kind: rest}
