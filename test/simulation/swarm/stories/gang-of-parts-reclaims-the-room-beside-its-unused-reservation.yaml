# Role b has a share of 4.5 CPUs. Both parts need the one node, and together they fill the Reservation.
name: a gang of parts reclaims the room beside the unused Reservation that it would fill
seed: '1'
policy: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 0}
actions:
  - {kind: node, name: node-1, cpus: 6}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 3}}
  - {kind: create, of: reservation, name: kept, spec: {role: b, resources: {cpus: 2}, agent: node-1}}
  - {kind: wait, seconds: 2}
  - {kind: job, name: small, role: a, instances: 4, cpus: 1, stopSeconds: 12}
  - {kind: wait, seconds: 5}
  - {kind: gang, plan: {kind: LeaderWorkerSet, name: serve, role: b, head: {name: head, count: 1, minCount: 1, cpus: 1}, worker: {name: worker, count: 1, minCount: 1, cpus: 3}}}
  - {kind: rest}
