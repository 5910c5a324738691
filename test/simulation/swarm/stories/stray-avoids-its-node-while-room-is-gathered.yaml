name: the judges owe a stray's owner no room on the node that it avoids
seed: '1'
strays: [stray]
actions:
  - {kind: node, name: node-1, cpus: 4, labels: {example.com/model: p}}
  - {kind: node, name: node-2, cpus: 2, labels: {example.com/model: q}}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: job, name: fill, role: a, instances: 1, cpus: 0.5, nodeSelector: {example.com/model: p}, isAdhoc: true, spec: {}}
  - {kind: wait, seconds: 2}
  - {kind: job, name: large, role: a, instances: 1, cpus: 4, isAdhoc: true, spec: {}}
  - {kind: wait, seconds: 2}
  - {kind: job, name: small, role: a, instances: 1, cpus: 0.5, nodeSelector: {example.com/model: q}, isAdhoc: true, spec: {}}
  - {kind: wait, seconds: 35}
  - {kind: job, name: stray, role: a, instances: 2, cpus: 1, isAdhoc: true, isGuest: true, spec: {}}
  - {kind: rest}
