name: 'shares: an allocation differs from the Pods'
seed: '23'
policy: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 3}
reference: pools
actions:
  - {kind: node, name: node-1, cpus: 4, zone: a, labels: {example.com/model: p, example.com/rack: r1}}
  - {kind: node, name: node-2, cpus: 4, zone: a, labels: {example.com/model: q, example.com/rack: r2}}
  - {kind: node, name: node-3, cpus: 4, zone: b, labels: {example.com/model: r, example.com/rack: r1}}
  - {kind: node, name: node-4, cpus: 2, zone: b, labels: {example.com/model: q, example.com/rack: r2}}
  - {kind: create, of: pool, name: q, spec: {selector: {example.com/model: q}, order: -1}}
  - {kind: create, of: pool, name: r, spec: {selector: {example.com/model: r}, order: -1, fallbackSeconds: 4}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 3}}
  - {kind: create, of: quota, name: b, spec: {role: b, limits: {cpus: 2}}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: fill11, role: a, instances: 4, cpus: 0.5, nodeSelector: {example.com/model: p}, spec: {gang: {minCount: 4, timeoutSeconds: 10, topologyKey: topology.kubernetes.io/zone}}}
  - {kind: job, name: fill12, role: a, instances: 3, cpus: 1.5, nodeSelector: {example.com/model: p}, spec: {gang: {minCount: 2, timeoutSeconds: 20, topologyKey: topology.kubernetes.io/zone}}}
  - {kind: job, name: fill13, role: a, instances: 1, cpus: 1, pools: [default, q], spec: {}}
  - {kind: wait, seconds: 4}
  - {kind: delete, of: pool, name: q}
  - {kind: wait, seconds: 8, until: a task is created}
  - {kind: job, name: rival14, role: b, instances: 2, cpus: 1, nodeSelector: {example.com/model: p}, spec: {gang: {minCount: 2, timeoutSeconds: 20}}}
  - {kind: wait, seconds: 8, until: a task is stopped}
  - {kind: delete, of: quota, name: b}
