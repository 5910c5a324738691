name: 'successor: a protected Deployment loses its room in a rollout'
seed: '1179'
actions:
  - {kind: node, name: node-1, cpus: 3, gpus: 3}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 2, preemption: {enabled: false}}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x, weight: 1, preemption: {enabled: false}}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y, weight: 2}}
  - {kind: job, name: fill11, role: a/x, instances: 3, cpus: 0.25, gpus: 1, isGuest: true}
  - {kind: create, of: budget, name: budget13, spec: {selector: {matchLabels: {app: fill11}}, minAvailable: 3}}
  - {kind: rest}
  - {kind: job, name: urgent16, role: a/y, instances: 3, cpus: 0.25, gpus: 1, isGuest: true, tier: production, spec: {}}
  - {kind: restart, name: fill11}
  - {kind: rest}
