name: a release is not repeated once another Pod has taken its room
seed: '7091'
failureRate: 0.15
strays: [fill13, fill14]
actions:
  - {kind: node, name: node-1, cpus: 2, labels: {example.com/model: p, example.com/rack: r1}, gpus: 2}
  - {kind: node, name: node-2, cpus: 2, labels: {example.com/model: p, example.com/rack: r1}, gpus: 2}
  - {kind: node, name: node-3, cpus: 2, gpus: 2}
  - {kind: node, name: node-4, cpus: 4, gpus: 4}
  - {kind: create, of: pool, name: q, spec: {selector: {example.com/model: q}}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 2}}
  - {kind: create, of: role, name: c, spec: {path: c, weight: 1}}
  - {kind: create, of: quota, name: b, spec: {role: b, guarantees: {gpus: 5}}}
  - {kind: job, name: fill11, role: a, instances: 1, cpus: 0.375, isGuest: true}
  - {kind: job, name: fill14, role: a, instances: 2, cpus: 0.5, gpus: 2, nodeSelector: {example.com/model: p}, isGuest: true}
  - {kind: rest}
