name: 'due: a framework does not get its guarantee back'
seed: '1'
policy: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 0}
actions:
  - {kind: node, name: node-1, cpus: 3}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: create, of: role, name: b, spec: {path: b}}
  - {kind: job, name: fill, role: a, instances: 2, cpus: 1}
  - {kind: rest}
  - {kind: create, of: quota, name: b, spec: {role: b, guarantees: {cpus: 2}}}
  - {kind: job, name: rival, role: b, instances: 2, cpus: 1, framework: {sendsNoRequest: true}}
  - {kind: rest}
