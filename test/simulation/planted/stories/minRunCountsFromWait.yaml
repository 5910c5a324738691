name: 'due: an instance does not get its fair share back'
seed: '24'
policy: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 30}
reference: sharing
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 2}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: job, name: fill12, role: b, instances: 3, cpus: 2}
  - {kind: wait, seconds: 30}
  - {kind: job, name: rival13, role: a, instances: 2, cpus: 1}
