name: a slow production framework gets only its part of a divided node
seed: '91200532'
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1, sharing: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 6}}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x, weight: 2}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y, weight: 3}}
  - {kind: job, name: batch, role: a/y, instances: 12, cpus: 1}
  - {kind: wait, seconds: 4}
  - {kind: nodeDies, name: node-1}
  - {kind: job, name: slow, role: a/x, instances: 1, cpus: 1, tier: production, framework: {answerMs: 3000}}
  - {kind: wait, seconds: 8}
  - {kind: plenty}
