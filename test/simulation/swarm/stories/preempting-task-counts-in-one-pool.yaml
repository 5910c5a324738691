name: a task that preempts in one pool gives its role no share in another
seed: '10820174'
policy: {reclaim: FairShare, afterSeconds: 3, minRunSeconds: 0}
reference: pools
actions:
  - {kind: node, name: node-1, cpus: 3, labels: {example.com/model: p, example.com/rack: r1}}
  - {kind: node, name: node-2, cpus: 2}
  - {kind: create, of: pool, name: p, spec: {selector: {example.com/model: p}, order: -1}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 3}}
  - {kind: create, of: quota, name: a, spec: {role: a, guarantees: {cpus: 3}}}
  - {kind: job, name: fill11, role: b, instances: 2, cpus: 1, isAdhoc: true}
  - {kind: job, name: fill12, role: a, instances: 2, cpus: 1}
  - {kind: job, name: rival13, role: a, instances: 2, cpus: 1, isGuest: true}
  - {kind: wait, seconds: 8, until: a task is stopped}
  - {kind: job, name: urgent15, role: a, instances: 3, cpus: 1, tier: production}
