name: a service that is down in a rollout preempts for its old template, although the new one may soon be ready
seed: '2'
actions:
  - {kind: node, name: node-1, cpus: 3}
  - {kind: create, of: role, name: b, spec: {path: b}}
  - {kind: job, name: web, role: b, instances: 1, cpus: 1, isGuest: true, surges: true, tier: production}
  - {kind: wait, seconds: 5}
  - {kind: nodeOutage, name: node-1, seconds: 20, reboots: true}
  - {kind: wait, seconds: 2}
  - {kind: resize, name: web, cpus: 2}
  - {kind: job, name: filler, role: b, instances: 1, cpus: 1}
  - {kind: wait, seconds: 30}
