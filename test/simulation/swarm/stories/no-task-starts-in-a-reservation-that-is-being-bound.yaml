name: no task takes the room of a Reservation while its binding is being written
seed: '614'
lagMs: 200
actions:
  - {kind: node, name: node-2, cpus: 2}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1, sharing: {reclaim: FairShare, afterSeconds: 3, minRunSeconds: 0}}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x, weight: 3}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: create, of: reservation, name: kept11, spec: {role: b, resources: {cpus: 2, mem: 1Gi}, agent: node-2}}
  - {kind: job, name: fill16, role: a/x, instances: 2, cpus: 1, isGuest: true}
  - {kind: wait, seconds: 4}
