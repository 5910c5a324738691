name: a silent framework is entitled to another task in a pool whose taint its template tolerates
seed: '11720507'
reference: pools
actions:
  - {kind: node, name: node-1, cpus: 4, labels: {example.com/model: p}, taint: dedicated}
  - {kind: create, of: pool, name: p, spec: {selector: {example.com/model: p}}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: job, name: fill, role: b, instances: 1, cpus: 1, tolerates: [dedicated]}
  - {kind: wait, seconds: 3}
  - {kind: job, name: rival, role: b, instances: 2, cpus: 2, tolerates: [dedicated], framework: {answerMs: 10, sendsNoRequest: true}}
