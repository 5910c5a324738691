name: a gang whose rollout has mixed its sizes is owed no room that is too small for them
seed: '7500230'
actions:
  - {kind: node, name: node-4, cpus: 4}
  - {kind: create, of: role, name: c, spec: {path: c, weight: 3}}
  - {kind: job, name: fill14, role: c, instances: 4, cpus: 1, isGuest: true, spec: {gang: {minCount: 4, timeoutSeconds: 20}}}
  - {kind: wait, seconds: 4}
  - {kind: resize, name: fill14, cpus: 2}
  - {kind: rest}
