name: 'foreign: a foreign Pod is changed'
seed: '8'
hasSkew: true
actions:
  - {kind: node, name: node-1, cpus: 4, zone: b, labels: {example.com/model: p, example.com/rack: r1}}
  - {kind: node, name: node-2, cpus: 4, zone: b, labels: {example.com/model: q, example.com/rack: r1}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x, weight: 1}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y, weight: 1}}
  - {kind: foreignPod, name: foreign11, node: node-2, cpus: 0.5}
  - {kind: foreignPod, name: foreign12, node: node-1, cpus: 1}
  - {kind: node, name: node-ops, cpus: 0.375}
  - {kind: create, of: role, name: ops, spec: {path: ops}}
  - {kind: create, of: quota, name: ops, spec: {role: ops, limits: {cpus: 500m}}}
  - {kind: claim, name: data}
  - {kind: job, name: wiki, role: ops, tier: production, cpus: 0.025, instances: 1, spec: {}}
  - {kind: job, name: errand16, role: ops, tier: production, cpus: 0.025, instances: 3, isAdhoc: true, runSeconds: 14, spec: {template: {image: app:1, resources: {cpus: 25m, mem: 128Mi}, killGraceSeconds: 5, env: [{name: SIM_DURATION_SECONDS, value: '14'}, {name: SIM_EXIT_CODE, value: '1'}]}, maxRetries: 1}}
  - {kind: wait, seconds: 12}
  - {kind: image, name: wiki, image: broken}
  - {kind: wait, seconds: 60}
