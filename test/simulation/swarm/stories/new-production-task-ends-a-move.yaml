name: a new production task may preempt a task that has just moved, and so end the move
seed: '1'
policy: {reclaim: Never, afterSeconds: 2, minRunSeconds: 0}
moves: true
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: job, name: small, role: a, instances: 2, cpus: 0.5, isGuest: true, spec: {movable: true}}
  - {kind: wait, seconds: 3}
  - {kind: node, name: node-2, cpus: 2, labels: {model: q}}
  - {kind: job, name: victim, role: a, instances: 1, cpus: 1, isAdhoc: true, nodeSelector: {model: q}}
  - {kind: wait, seconds: 3}
  - {kind: when, moment: a move begins, afterMs: 1500, event: {kind: job, name: urgent, role: a, instances: 1, cpus: 2, tier: production, nodeSelector: {model: q}}}
  - {kind: job, name: large, role: a, instances: 1, cpus: 4}
  - {kind: wait, seconds: 8}
