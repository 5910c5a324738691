name: a rollout goes on after its service was down and an old Pod took the room
seed: '11800772'
hasLevels: true
actions:
  - {kind: node, name: node-2, cpus: 4, zone: b, labels: {example.com/model: p, example.com/rack: r1}}
  - {kind: node, name: node-3, cpus: 4, zone: a, labels: {example.com/model: p, example.com/rack: r2}}
  - {kind: node, name: node-4, cpus: 4, zone: b, labels: {example.com/model: p, example.com/rack: r1}}
  - {kind: foreignPod, name: blocker11, node: node-1, cpus: 3, stopSeconds: 0}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 3}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: job, name: large20, role: a, instances: 2, cpus: 3, priority: 1, stopSeconds: 12, isGuest: true, surges: true, spec: {}}
  - {kind: gang, plan: {kind: LeaderWorkerSet, name: leaderworkerset21, role: b, head: {name: head, count: 1, minCount: 1, cpus: 1}, worker: {name: worker, count: 1, minCount: 1, cpus: 4}, needsOneRack: true}}
  - {kind: wait, seconds: 2}
  - {kind: brokenRollout, name: large20}
  - {kind: wait, seconds: 4}
  - {kind: evict, app: large20}
  - {kind: rest}
