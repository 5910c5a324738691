name: the replacement of a guest that moves for a framework starts in its held place
seed: '1'
policy: {reclaim: Never, afterSeconds: 2, minRunSeconds: 0}
moves: true
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: job, name: small, role: a, instances: 1, cpus: 1, isAdhoc: true, isGuest: true, spec: {movable: true}}
  - {kind: rest}
  - {kind: node, name: node-2, cpus: 1}
  - {kind: job, name: large, role: a, instances: 1, cpus: 4, framework: {answerMs: 10}}
  - {kind: rest}
