name: an update counts the reservation that its old task leaves idle
seed: '56000093'
policy: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 3}
actions:
  - {kind: node, name: node-1, cpus: 3, zone: b}
  - {kind: node, name: node-2, cpus: 2, zone: b}
  - {kind: create, of: role, name: eng, spec: {path: eng, weight: 1, sharing: {reclaim: Guarantee, afterSeconds: 3, minRunSeconds: 6}}}
  - {kind: create, of: role, name: data, spec: {path: data, weight: 1, sharing: {reclaim: Never, afterSeconds: 3, minRunSeconds: 6}}}
  - {kind: create, of: role, name: eng-web, spec: {path: eng/web, weight: 1}}
  - {kind: create, of: role, name: eng-batch, spec: {path: eng/batch, weight: 1}}
  - {kind: create, of: role, name: data-ml, spec: {path: data/ml, weight: 1}}
  - {kind: create, of: role, name: data-spark, spec: {path: data/spark, weight: 2}}
  - {kind: create, of: quota, name: data, spec: {role: data, guarantees: {cpus: 2}}}
  - {kind: create, of: reservation, name: reserved, spec: {role: data/ml, resources: {cpus: 1}, agent: node-2}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: shop, role: eng/web, cpus: 1, instances: 1, tier: production}
  - {kind: job, name: legacy, role: eng/web, cpus: 1, instances: 1, tier: production, stopSeconds: 25}
  - {kind: job, name: gang, role: eng/batch, cpus: 1, instances: 2, spec: {gang: {minCount: 2, timeoutSeconds: 20}}}
  - {kind: job, name: guest, role: eng/batch, cpus: 1, instances: 1, isGuest: true}
  - {kind: job, name: cache, role: eng/batch, cpus: 1, instances: 2, stopSeconds: 12}
  - {kind: wait, seconds: 2}
  - {kind: job, name: filler, role: eng/batch, cpus: 2, instances: 1, stopSeconds: 6}
  - {kind: create, of: budget, name: guest, spec: {selector: {matchLabels: {app: guest}}, minAvailable: 1}}
  - {kind: wait, seconds: 6}
  - {kind: job, name: model, role: data/ml, cpus: 1, instances: 2}
  - {kind: wait, seconds: 8}
  - {kind: edit, of: service, name: model, spec: {template: {resources: {cpus: 2000m}}, update: {batchSize: 2, maxSurge: 0}}}
  - {kind: wait, seconds: 2}
  - {kind: edit, of: service, name: shop, spec: {template: {resources: {cpus: 2000m}}, update: {batchSize: 2, maxSurge: 0}}}
  - {kind: rest}
  - {kind: job, name: last, role: data/ml, cpus: 0.5, instances: 6}
  - {kind: rest}
