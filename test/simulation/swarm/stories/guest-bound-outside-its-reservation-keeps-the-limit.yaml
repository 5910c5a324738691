name: a guest that is bound outside its reserved room is evicted if it passes a limit there
seed: '192'
strays: [web]
actions:
  - {kind: node, name: node-1, cpus: 2}
  - {kind: node, name: node-2, cpus: 4}
  - {kind: create, of: pool, name: p, spec: {selector: {example.com/model: p}}}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: create, of: quota, name: a, spec: {role: a, limits: {cpus: 1}}}
  - {kind: create, of: reservation, name: kept, spec: {role: a, resources: {cpus: 1}, agent: node-1}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: web, role: a, instances: 1, cpus: 1, isGuest: true}
  - {kind: wait, seconds: 5}
