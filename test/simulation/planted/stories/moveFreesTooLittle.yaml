name: 'moves: a move would free too little'
seed: '24'
policy: {reclaim: Never, afterSeconds: 2, minRunSeconds: 0}
moves: true
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: create, of: role, name: b, spec: {path: b}}
  - {kind: job, name: small, role: a, instances: 2, cpus: 1, isAdhoc: true, spec: {movable: true}}
  - {kind: wait, seconds: 3}
  - {kind: node, name: node-2, cpus: 2}
  - {kind: job, name: large, role: b, instances: 1, cpus: 4}
  - {kind: wait, seconds: 10}
