name: the larger successor of an unready instance passes no limit
seed: '60000398'
policy: {reclaim: Guarantee, afterSeconds: 2, minRunSeconds: 0}
failureRate: 0.05
actions:
  - {kind: node, name: node-1, cpus: 3, zone: a}
  - {kind: node, name: node-2, cpus: 4, zone: a}
  - {kind: node, name: node-3, cpus: 2, zone: a}
  - {kind: node, name: node-4, cpus: 3, zone: a}
  - {kind: create, of: role, name: eng, spec: {path: eng, weight: 1, sharing: {reclaim: Guarantee, afterSeconds: 3, minRunSeconds: 6}}}
  - {kind: create, of: role, name: data, spec: {path: data, weight: 1, sharing: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 6}}}
  - {kind: create, of: role, name: eng-web, spec: {path: eng/web, weight: 2}}
  - {kind: create, of: role, name: eng-batch, spec: {path: eng/batch, weight: 1}}
  - {kind: create, of: role, name: data-ml, spec: {path: data/ml, weight: 1}}
  - {kind: create, of: role, name: data-spark, spec: {path: data/spark, weight: 1}}
  - {kind: create, of: quota, name: eng, spec: {role: eng, limits: {cpus: 5}}}
  - {kind: create, of: quota, name: data-spark, spec: {role: data/spark, guarantees: {cpus: 2}}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: shop, role: eng/web, cpus: 1, instances: 3, tier: production}
  - {kind: job, name: legacy, role: eng/web, cpus: 1, instances: 2, tier: production, stopSeconds: 25}
  - {kind: job, name: gang, role: eng/batch, cpus: 1, instances: 2, spec: {gang: {minCount: 2, timeoutSeconds: 20, topologyKey: topology.kubernetes.io/zone}}}
  - {kind: job, name: guest, role: eng/batch, cpus: 1, instances: 1, stopSeconds: 12, isGuest: true}
  - {kind: job, name: cache, role: eng/batch, cpus: 1, instances: 1, stopSeconds: 12}
  - {kind: framework, role: data/spark, tier: production, cpus: 1, tasks: 3}
  - {kind: wait, seconds: 2}
  - {kind: job, name: filler, role: eng/batch, cpus: 1, instances: 1}
  - {kind: wait, seconds: 6}
  - {kind: when, moment: a replaced instance ends, afterMs: 4810, event: {kind: killOperator}}
  - {kind: job, name: model, role: data/ml, cpus: 1, instances: 1}
  - {kind: wait, seconds: 2}
  - {kind: job, name: gang7, role: data/ml, cpus: 1, instances: 2, spec: {gang: {minCount: 2, timeoutSeconds: 20}}}
  - {kind: wait, seconds: 2}
  - {kind: edit, of: service, name: filler, spec: {instances: 0}}
  - {kind: wait, seconds: 2}
  - {kind: edit, of: service, name: shop, spec: {template: {resources: {cpus: 1500m}}, update: {batchSize: 1, maxSurge: 0}}}
  - {kind: wait, seconds: 4}
  - {kind: job, name: gang8, role: eng/batch, cpus: 1, instances: 2, spec: {gang: {minCount: 2, timeoutSeconds: 20}}, isAdhoc: true, runSeconds: 15}
  - {kind: rest}
  - {kind: create, of: quota, name: eng-web, spec: {role: eng/web, limits: {cpus: 2}, force: true}}
  - {kind: wait, seconds: 4}
  - {kind: restart, name: shop}
  - {kind: rest}
