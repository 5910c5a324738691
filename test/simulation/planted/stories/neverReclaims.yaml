name: 'due: an instance does not get its fair share back'
seed: '1'
reference: sharing
actions:
  - {kind: node, name: node-1, cpus: 2}
  - {kind: create, of: role, name: a, spec: {path: a, sharing: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 0}}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y}}
  - {kind: job, name: fill, role: a/x, instances: 2, cpus: 1}
  - {kind: wait, seconds: 4}
  - {kind: job, name: rival, role: a/y, instances: 1, cpus: 1}
