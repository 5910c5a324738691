name: 'recount: _ the table of holds has _ _ _ _ Pod was evicted, for example by kubectl drain","message":"being _ b'
seed: '3'
policy: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 6}
actions:
  - {kind: node, name: node-2, cpus: 2}
  - {kind: node, name: node-3, cpus: 3}
  - {kind: node, name: node-4, cpus: 4}
  - {kind: node, name: node-5, cpus: 2, zone: b}
  - {kind: node, name: node-6, cpus: 4}
  - {kind: node, name: node-7, cpus: 2}
  - {kind: node, name: node-8, cpus: 3}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 2}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 2}}
  - {kind: job, name: fill13, role: b, instances: 4, cpus: 2, stopSeconds: 12, team: blue, isGuest: true, spec: {}}
  - {kind: job, name: fill15, role: a, instances: 3, cpus: 1, isGuest: true, spec: {}}
  - {kind: job, name: fill16, role: a, instances: 3, cpus: 2, spec: {}}
  - {kind: job, name: fill17, role: a, instances: 3, cpus: 1, stopSeconds: 6, spec: {}}
  - {kind: wait, seconds: 4}
  - {kind: resize, name: fill13, cpus: 2.5}
  - {kind: rest}
