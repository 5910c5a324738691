name: a gang does not time out while a moved member stops
seed: '7700060'
policy: {reclaim: Never, afterSeconds: 3, minRunSeconds: 0}
moves: true
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: job, name: pair, role: a, instances: 2, cpus: 1, stopSeconds: 25, spec: {gang: {minCount: 2, timeoutSeconds: 10}, movable: true}}
  - {kind: wait, seconds: 8}
  - {kind: node, name: node-2, cpus: 3}
  - {kind: job, name: large, role: a, instances: 1, cpus: 4}
  - {kind: wait, seconds: 120}
  - {kind: rest}
