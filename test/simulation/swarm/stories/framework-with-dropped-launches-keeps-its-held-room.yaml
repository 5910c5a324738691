name: a framework gets the room of its victim, although its launches on another node are dropped
seed: '1'
actions:
  - {kind: node, name: node-1, cpus: 4, zone: a}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: job, name: small, role: a, instances: 1, cpus: 4, stopSeconds: 20}
  - {kind: wait, seconds: 3}
  - {kind: node, name: node-2, cpus: 8, zone: b}
  - {kind: job, name: picky, role: a, instances: 1, cpus: 5, tier: production, avoids: {app: large, per: zone}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: large, role: a, instances: 1, cpus: 3, tier: production, framework: {answerMs: 10}}
  - {kind: rest}
