name: an elastic member of a production gang leaves a Pod within its share
seed: '11800644'
actions:
  - {kind: node, name: node-1, cpus: 4, labels: {example.com/model: p, example.com/rack: r1}}
  - {kind: node, name: node-2, cpus: 4}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 2}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y, weight: 1}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: job, name: small13, role: b, instances: 1, cpus: 0.5, isGuest: true, surges: true, priority: 0, spec: {}, staysWhole: true}
  - {kind: job, name: small14, role: b, instances: 1, cpus: 1, priority: 0, stopSeconds: 12, isGuest: true, surges: true, spec: {}, staysWhole: true}
  - {kind: job, name: fill15, role: b, instances: 8, cpus: 1, tolerates: [dedicated], isAdhoc: true, priority: 0, spec: {}}
  - {kind: gang, plan: {kind: kueue, name: kueue18, role: b, head: {name: head, count: 1, minCount: 1, cpus: 0.5}, worker: {name: worker, count: 1, minCount: 1, cpus: 2}, needsOneRack: true}}
  - {kind: wait, seconds: 8}
  - {kind: node, name: node-3, cpus: 2, zone: b, labels: {example.com/model: r, example.com/rack: r2}}
  - {kind: node, name: node-4, cpus: 4, zone: b, labels: {example.com/model: p, example.com/rack: r1}}
  - {kind: resize, name: small14, cpus: 1.5}
  - {kind: gang, plan: {kind: children, name: children19, role: a/y, head: {name: head, count: 1, minCount: 1, cpus: 0.5}, worker: {name: worker, count: 4, minCount: 2, cpus: 2, isLate: true}, tier: production, needsOneRack: true}}
  - {kind: window, name: window20, mode: Drain, nodes: ['@held'], seconds: 30}
  - {kind: rest}
