name: a framework gets the room of a move, although its launches on another node are dropped
seed: '1'
moves: true
actions:
  - {kind: node, name: node-1, cpus: 4, zone: a}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: job, name: small, role: a, instances: 1, cpus: 2, isAdhoc: true, spec: {movable: true}}
  - {kind: wait, seconds: 3}
  - {kind: node, name: node-2, cpus: 8, zone: b}
  - {kind: job, name: picky, role: a, instances: 1, cpus: 5, avoids: {app: large, per: zone}, spec: {movable: false}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: large, role: a, instances: 1, cpus: 3, framework: {answerMs: 10}}
  - {kind: rest}
