# Role b borrows both Pods of `small`, but the last one is protected. So the second Pod of `rival` needs
# a Pod of `large`, whose room is enough for the first one too.
name: one entitled victim serves two Pods, for which the borrowed Pods would not suffice
seed: '1'
policy: {reclaim: FairShare, afterSeconds: 3, minRunSeconds: 0}
reference: sharing
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: node, name: node-2, cpus: 2}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 3}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: large, role: b, instances: 2, cpus: 2, priority: 5, isGuest: true}
  - {kind: job, name: small, role: b, instances: 2, cpus: 1, isGuest: true}
  - {kind: wait, seconds: 4}
  - {kind: job, name: rival, role: a, instances: 2, cpus: 1, isGuest: true}
  - {kind: wait, seconds: 10}
