name: 'reclaim: a guess takes a task within a fair share'
seed: '1'
policy: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 40}
reference: sharing
actions:
  - {kind: node, name: node-1, cpus: 2}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: create, of: role, name: b, spec: {path: b}}
  - {kind: create, of: role, name: c, spec: {path: c}}
  - {kind: job, name: fill, role: a, instances: 2, cpus: 1}
  - {kind: wait, seconds: 45}
  - {kind: node, name: node-2, cpus: 6}
  - {kind: job, name: large, role: c, instances: 6, cpus: 1}
  - {kind: wait, seconds: 5}
  - {kind: create, of: quota, name: b, spec: {role: b, guarantees: {cpus: 1}}}
  - {kind: job, name: rival, role: b, instances: 1, cpus: 1, framework: {sendsNoRequest: true}}
  - {kind: rest}
