name: a framework may withdraw its request after the evictions when an unreachable task returns
seed: '9501106'
policy: {reclaim: Never, afterSeconds: 3, minRunSeconds: 0}
actions:
  - {kind: node, name: node-1, cpus: 2}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: legacy13, role: a, instances: 1, cpus: 1, tier: production, framework: {answerMs: 10}}
  - {kind: job, name: fill14, role: a, instances: 1, cpus: 1, framework: {answerMs: 10}}
  - {kind: rest}
  - {kind: nodeOutage, name: node-1, seconds: 46, reboots: false}
  - {kind: rest}
