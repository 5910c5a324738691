name: 'due: an update does not use free room'
seed: '6'
actions:
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1, sharing: {reclaim: FairShare, afterSeconds: 3, minRunSeconds: 3}}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x, weight: 1}}
  - {kind: job, name: fill12, role: a/x, instances: 4, cpus: 0.5}
  - {kind: wait, seconds: 4}
  - {kind: resize, name: fill12, cpus: 1.5}
  - {kind: pipeline}
