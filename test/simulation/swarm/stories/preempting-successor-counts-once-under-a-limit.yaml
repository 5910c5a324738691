name: a successor that preempts within its role counts once under the limit, so another preemption goes on
seed: '9501148'
lagMs: 20
actions:
  - {kind: node, name: node-1, cpus: 2, gpus: 2}
  - {kind: node, name: node-2, cpus: 2, gpus: 2}
  - {kind: node, name: node-3, cpus: 2, gpus: 2}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: create, of: role, name: b, spec: {path: b}}
  - {kind: create, of: quota, name: b, spec: {role: b, limits: {gpus: 4}}}
  - {kind: wait, seconds: 3}
  - {kind: lend, millis: 1000}
  - {kind: job, name: borrower, role: a, instances: 3, cpus: 0.5, tier: revocable}
  - {kind: job, name: shop, role: b, instances: 1, cpus: 0.5, gpus: 2, priority: 5, minAvailable: 1, tier: production}
  - {kind: job, name: legacy, role: b, instances: 1, cpus: 0.25, gpus: 1, priority: 5, tier: production}
  - {kind: wait, seconds: 2}
  - {kind: job, name: fill, role: a, instances: 3, cpus: 0.25, gpus: 1}
  - {kind: wait, seconds: 4}
  - {kind: job, name: urgent, role: b, instances: 3, cpus: 0.25, gpus: 1, stopSeconds: 6, tier: production}
  - {kind: wait, seconds: 4}
  - {kind: nodeDies, name: node-2, awaySeconds: 285}
  - {kind: wait, seconds: 40}
  - {kind: rest}
