name: a preemption keeps its quota if the victim restarts outside the pool of its guarantee
seed: '1'
actions:
  - {kind: node, name: node-1, cpus: 4, labels: {example.com/model: p}}
  - {kind: node, name: node-2, cpus: 3}
  - {kind: create, of: pool, name: p, spec: {selector: {example.com/model: p}}}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y}}
  - {kind: create, of: quota, name: a-x, spec: {role: a/x, pools: [{name: p, guarantees: {cpus: 1}}]}}
  - {kind: create, of: quota, name: a, spec: {role: a, limits: {cpus: 3}}}
  - {kind: job, name: fill, role: a/x, instances: 1, cpus: 2, pools: [default]}
  - {kind: rest}
  - {kind: job, name: urgent, role: a/y, instances: 1, cpus: 1, pools: [p], tier: production, framework: {answerMs: 10000}}
  - {kind: rest}
