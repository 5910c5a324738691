# Role b has a share of 4.8 CPUs. Its task fills the Reservation, so b holds 4 CPUs and not 6.
name: a task reclaims the room beside the unused Reservation that it would fill
seed: '1'
policy: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 0}
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: node, name: node-2, cpus: 4}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 2}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 3}}
  - {kind: create, of: reservation, name: kept, spec: {role: b, resources: {cpus: 2}, agent: node-2}}
  - {kind: wait, seconds: 2}
  - {kind: job, name: small, role: a, instances: 6, cpus: 1, stopSeconds: 12}
  - {kind: wait, seconds: 5}
  - {kind: job, name: large, role: b, instances: 1, cpus: 4}
  - {kind: rest}
