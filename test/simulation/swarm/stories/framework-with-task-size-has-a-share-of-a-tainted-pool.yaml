name: a framework with taskSize is entitled to a task in a pool whose taint its template tolerates
seed: '11720034'
reference: pools
actions:
  - {kind: node, name: node-1, cpus: 2, labels: {example.com/model: p}, taint: dedicated}
  - {kind: create, of: pool, name: p, spec: {selector: {example.com/model: p}}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: job, name: fill, role: b, instances: 2, cpus: 1, tolerates: [dedicated]}
  - {kind: wait, seconds: 3}
  - {kind: job, name: rival, role: a, instances: 1, cpus: 1, tolerates: [dedicated], framework: {answerMs: 10, sendsNoRequest: true, statesSize: true}}
