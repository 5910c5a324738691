name: 'preemption: a task is evicted on a guess'
seed: '1'
policy: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 0}
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: create, of: role, name: b, spec: {path: b}}
  - {kind: job, name: fill, role: a, instances: 3, cpus: 1}
  - {kind: rest}
  - {kind: job, name: rival, role: b, instances: 2, cpus: 1, framework: {sendsNoRequest: true}}
  - {kind: wait, seconds: 15}
  - {kind: rest}
