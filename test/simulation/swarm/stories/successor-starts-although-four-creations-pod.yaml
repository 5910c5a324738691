name: a successor starts although four creations of its Pod fail
seed: '65000275'
policy: {reclaim: Guarantee, afterSeconds: 3, minRunSeconds: 0}
failureRate: 0.15
actions:
  - {kind: node, name: node-1, cpus: 3, zone: a}
  - {kind: node, name: node-2, cpus: 3, zone: a}
  - {kind: node, name: node-3, cpus: 4, zone: a}
  - {kind: node, name: node-4, cpus: 4, zone: b}
  - {kind: node, name: node-5, cpus: 2, zone: a}
  - {kind: node, name: node-6, cpus: 2, zone: b}
  - {kind: node, name: node-7, cpus: 3, zone: a}
  - {kind: node, name: node-8, cpus: 2, zone: a}
  - {kind: create, of: role, name: eng, spec: {path: eng, weight: 1, sharing: {reclaim: Guarantee, afterSeconds: 3, minRunSeconds: 3}}}
  - {kind: create, of: role, name: data, spec: {path: data, weight: 2, sharing: {reclaim: Never, afterSeconds: 2, minRunSeconds: 3}}}
  - {kind: create, of: role, name: eng-web, spec: {path: eng/web, weight: 1}}
  - {kind: create, of: role, name: eng-batch, spec: {path: eng/batch, weight: 3}}
  - {kind: create, of: role, name: data-ml, spec: {path: data/ml, weight: 3}}
  - {kind: create, of: role, name: data-spark, spec: {path: data/spark, weight: 1}}
  - {kind: create, of: quota, name: eng-web, spec: {role: eng/web, limits: {cpus: 6}}}
  - {kind: create, of: quota, name: data, spec: {role: data, guarantees: {cpus: 4}}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: shop, role: eng/web, cpus: 1, instances: 2, tier: production}
  - {kind: job, name: legacy, role: eng/web, cpus: 1, instances: 2, tier: production, stopSeconds: 12}
  - {kind: job, name: gang, role: data/ml, cpus: 1, instances: 2, spec: {gang: {minCount: 2, timeoutSeconds: 20}}}
  - {kind: job, name: cache, role: data/ml, cpus: 1, instances: 2}
  - {kind: wait, seconds: 2}
  - {kind: job, name: filler, role: eng/batch, cpus: 2, instances: 8}
  - {kind: wait, seconds: 6}
  - {kind: edit, of: service, name: shop, spec: {template: {resources: {cpus: 2000m}}, update: {batchSize: 1, maxSurge: 0}}}
  - {kind: job, name: rival, role: eng/batch, cpus: 1, instances: 2, tier: production}
  - {kind: job, name: model, role: data/ml, cpus: 1, instances: 1}
  - {kind: wait, seconds: 8}
  - {kind: job, name: child, role: data/ml, cpus: 1, instances: 1, isAdhoc: true, runSeconds: 15, spec: {after: [{job: parent}, {job: parent8}]}}
  - {kind: job, name: parent, role: eng/batch, cpus: 1, instances: 1, isAdhoc: true, runSeconds: 4, tier: production}
  - {kind: job, name: parent8, role: eng/batch, cpus: 1, instances: 1, isAdhoc: true, runSeconds: 15}
  - {kind: rest}
  - {kind: job, name: last, role: eng/batch, cpus: 0.5, instances: 6}
  - {kind: rest}
