name: a Pod that is released without a node keeps its quota from later work
seed: '1'
actions:
  - {kind: node, name: node-1, cpus: 4, zone: a, taint: dedicated}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: create, of: role, name: b, spec: {path: b}}
  - {kind: create, of: quota, name: a, spec: {role: a, tierLimits: [{tier: preemptible, limits: {cpus: 1}}]}}
  - {kind: create, of: quota, name: b, spec: {role: b, limits: {cpus: 1}}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: early1, role: a, instances: 1, cpus: 1, isGuest: true, spec: {}}
  - {kind: job, name: early2, role: b, instances: 1, cpus: 1, isGuest: true, spec: {}}
  - {kind: wait, seconds: 15}
  - {kind: job, name: late3, role: a, instances: 1, cpus: 1, tolerates: [dedicated], spec: {}}
  - {kind: job, name: late4, role: b, instances: 1, cpus: 1, tolerates: [dedicated], spec: {}}
  - {kind: rest}
