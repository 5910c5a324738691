name: 'eviction: a Pod is deleted instead of evicted'
seed: '3'
actions:
  - {kind: node, name: node-3, cpus: 4, gpus: 4}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 3}}
  - {kind: create, of: role, name: c, spec: {path: c, weight: 3}}
  - {kind: job, name: fill15, role: a, instances: 3, cpus: 0.5, gpus: 2, isGuest: true, spec: {}}
  - {kind: rest}
  - {kind: job, name: urgent16, role: c, instances: 2, cpus: 0.5, gpus: 2, tolerates: [dedicated], isAdhoc: true, tier: production, spec: {}}
  - {kind: job, name: urgent17, role: c, instances: 3, cpus: 0.25, gpus: 1, tolerates: [dedicated], tier: production, spec: {}}
  - {kind: rest}
