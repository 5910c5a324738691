name: 'shares: a task counts twice in the whole cluster'
seed: '5'
reference: pools
actions:
  - {kind: node, name: node-1, cpus: 4, zone: a, labels: {example.com/model: q}}
  - {kind: node, name: node-2, cpus: 4, zone: a, labels: {example.com/model: r}}
  - {kind: create, of: pool, name: q, spec: {selector: {example.com/model: q}}}
  - {kind: create, of: pool, name: r, spec: {selector: {example.com/model: r}, order: 2}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: job, name: first, role: a, instances: 8, cpus: 1, spec: {}}
  - {kind: wait, seconds: 5}
  - {kind: job, name: second, role: b, instances: 2, cpus: 1, spec: {}}
  - {kind: wait, seconds: 40}
