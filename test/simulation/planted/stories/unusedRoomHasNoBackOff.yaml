name: 'preemption: a task is stopped in vain'
seed: '1'
policy: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 0}
actions:
  - {kind: node, name: node-1, cpus: 2}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: create, of: role, name: b, spec: {path: b}}
  - {kind: job, name: fill, role: a, instances: 2, cpus: 1}
  - {kind: rest}
  - {kind: job, name: large, role: b, instances: 1, cpus: 3, framework: {sendsNoRequest: true, statesSize: true, statedCpus: 1}}
  - {kind: wait, seconds: 60}
  - {kind: delete, of: service, name: large}
  - {kind: rest}
