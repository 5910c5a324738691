name: an update does not count on a starting victim that a budget will protect
seed: '77000551'
policy: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 6}
failureRate: 0.02
actions:
  - {kind: node, name: node-1, cpus: 4, zone: a}
  - {kind: node, name: node-2, cpus: 4, zone: a}
  - {kind: create, of: role, name: eng, spec: {path: eng, weight: 2, sharing: {reclaim: Guarantee, afterSeconds: 2, minRunSeconds: 0}}}
  - {kind: create, of: role, name: data, spec: {path: data, weight: 1, sharing: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 3}}}
  - {kind: create, of: role, name: eng-web, spec: {path: eng/web, weight: 1}}
  - {kind: create, of: role, name: eng-batch, spec: {path: eng/batch, weight: 1}}
  - {kind: create, of: role, name: data-ml, spec: {path: data/ml, weight: 3}}
  - {kind: create, of: role, name: data-spark, spec: {path: data/spark, weight: 2}}
  - {kind: create, of: quota, name: data-ml, spec: {role: data/ml, guarantees: {cpus: 2}}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: shop, role: eng/web, cpus: 2, instances: 1, tier: production}
  - {kind: job, name: legacy, role: eng/web, cpus: 1, instances: 2, tier: production, stopSeconds: 12}
  - {kind: job, name: cache, role: data/ml, cpus: 1, instances: 1}
  - {kind: framework, role: data/spark, tier: preemptible, cpus: 1, tasks: 1}
  - {kind: wait, seconds: 2}
  - {kind: job, name: filler, role: eng/batch, cpus: 2, instances: 2, stopSeconds: 12}
  - {kind: create, of: budget, name: filler, spec: {selector: {matchLabels: {app: filler}}, minAvailable: 1}}
  - {kind: wait, seconds: 6}
  - {kind: framework, role: data/spark, tier: preemptible, cpus: 1, tasks: 1}
  - {kind: wait, seconds: 8}
  - {kind: edit, of: service, name: shop, spec: {template: {resources: {cpus: 2500m}}, update: {batchSize: 1, maxSurge: 1}}}
  - {kind: wait, seconds: 4}
  - {kind: job, name: model, role: data/ml, cpus: 1, instances: 2}
  - {kind: rest}
