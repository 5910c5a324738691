name: an update waits while its extra instance preempts
seed: '76001825'
policy: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 0}
failureRate: 0.02
actions:
  - {kind: node, name: node-1, cpus: 2, zone: a}
  - {kind: node, name: node-2, cpus: 4, zone: b}
  - {kind: node, name: node-3, cpus: 2, zone: b}
  - {kind: create, of: role, name: eng, spec: {path: eng, weight: 3, sharing: {reclaim: Never, afterSeconds: 3, minRunSeconds: 3}}}
  - {kind: create, of: role, name: data, spec: {path: data, weight: 1, sharing: {reclaim: Guarantee, afterSeconds: 2, minRunSeconds: 3}}}
  - {kind: create, of: role, name: eng-web, spec: {path: eng/web, weight: 1}}
  - {kind: create, of: role, name: eng-batch, spec: {path: eng/batch, weight: 1}}
  - {kind: create, of: role, name: data-ml, spec: {path: data/ml, weight: 1}}
  - {kind: create, of: role, name: data-spark, spec: {path: data/spark, weight: 1}}
  - {kind: create, of: quota, name: eng-web, spec: {role: eng/web, limits: {cpus: 2}}}
  - {kind: create, of: quota, name: data-ml, spec: {role: data/ml, guarantees: {cpus: 2}}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: shop, role: eng/web, cpus: 1, instances: 1, tier: production}
  - {kind: job, name: legacy, role: eng/web, cpus: 1, instances: 1, tier: production, stopSeconds: 25}
  - {kind: job, name: guest, role: data/ml, cpus: 1, instances: 1, isGuest: true}
  - {kind: job, name: cache, role: data/ml, cpus: 1, instances: 2}
  - {kind: framework, role: data/spark, tier: preemptible, cpus: 1, tasks: 2}
  - {kind: wait, seconds: 2}
  - {kind: job, name: filler, role: eng/batch, cpus: 1, instances: 2}
  - {kind: wait, seconds: 6}
  - {kind: when, moment: a replaced instance ends, afterMs: 97, event: {kind: killOperator}}
  - {kind: job, name: model, role: data/ml, cpus: 1, instances: 2}
  - {kind: wait, seconds: 8}
  - {kind: edit, of: service, name: shop, spec: {template: {resources: {cpus: 2000m}}, update: {batchSize: 1, maxSurge: 0}}}
  - {kind: wait, seconds: 2}
  - {kind: edit, of: service, name: filler, spec: {template: {resources: {cpus: 2000m}}, update: {batchSize: 2, maxSurge: 1}}}
  - {kind: wait, seconds: 2}
  - {kind: delete, of: service, name: shop}
  - {kind: rest}
