name: a Pod that only its pin keeps from free room is replaced
seed: '1'
actions:
  - {kind: node, name: node-1, cpus: 2, labels: {example.com/model: p}}
  - {kind: create, of: pool, name: model, spec: {byLabel: example.com/model}}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: create, of: quota, name: a, spec: {role: a, pools: [{name: model/p, limits: {cpus: '1'}}]}}
  - {kind: wait, seconds: 2}
  - {kind: job, name: large, role: a, instances: 1, cpus: 4, isGuest: true, spec: {}}
  - {kind: wait, seconds: 15}
  - {kind: plenty}
