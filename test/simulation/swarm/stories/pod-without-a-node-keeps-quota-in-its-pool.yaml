name: a Pod that is released without a node keeps quota in its own pool, and in no other
seed: '1'
actions:
  - {kind: node, name: node-1, cpus: 4, zone: a, labels: {model: p}, taint: dedicated}
  - {kind: node, name: node-2, cpus: 4, zone: a, labels: {model: q}}
  - {kind: create, of: pool, name: p, spec: {selector: {model: p}}}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: create, of: quota, name: a, spec: {role: a, pools: [{name: p, limits: {cpus: 1}}, {name: default, limits: {cpus: 1}}]}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: early1, role: a, instances: 1, cpus: 1, isGuest: true, nodeSelector: {model: p}, spec: {}}
  - {kind: wait, seconds: 15}
  - {kind: job, name: late2, role: a, instances: 1, cpus: 1, pools: [p], tolerates: [dedicated], spec: {}}
  - {kind: job, name: late3, role: a, instances: 1, cpus: 1, pools: [default], spec: {}}
  - {kind: rest}
