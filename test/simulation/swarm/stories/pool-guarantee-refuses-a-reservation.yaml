name: a task may use the room of a Reservation that its guarantee in the pool has refused
seed: '1'
actions:
  - {kind: node, name: node-1, cpus: 2, labels: {example.com/model: p}}
  - {kind: create, of: pool, name: p, spec: {selector: {example.com/model: p}}}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: create, of: role, name: b, spec: {path: b}}
  - {kind: create, of: quota, name: b, spec: {role: b, pools: [{name: p, guarantees: {cpus: 2}}]}}
  - {kind: wait, seconds: 5}
  - {kind: create, of: reservation, name: kept, spec: {role: a, resources: {cpus: 1}, agent: node-1}}
  - {kind: wait, seconds: 10}
  - {kind: job, name: api, role: b, instances: 1, cpus: 0.5}
  - {kind: wait, seconds: 15}
  - {kind: job, name: web, role: b, instances: 1, cpus: 1}
  - {kind: rest}
