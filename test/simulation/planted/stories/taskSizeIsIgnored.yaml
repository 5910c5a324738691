name: 'due: a framework does not get the room of victims'
seed: '1'
policy: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 0}
actions:
  - {kind: node, name: node-1, cpus: 2}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: create, of: role, name: b, spec: {path: b}}
  - {kind: job, name: fill, role: a, instances: 2, cpus: 1}
  - {kind: rest}
  - {kind: job, name: rival, role: b, tier: production, instances: 1, cpus: 2, framework: {sendsNoRequest: true, statesSize: true}}
  - {kind: rest}
