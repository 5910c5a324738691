name: an update leaves the quota that another preemption awaits
seed: '74001122'
story:
  policy: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 3}
  framework: {role: data/spark, tier: preemptible, cpus: 1}
  kills: [{at: room is gathered, afterMs: 0}]
  failureRate: 0
  steps:
    - changes:
        - {kind: node, name: node-1, cpus: 4, zone: a}
        - {kind: node, name: node-2, cpus: 4, zone: b}
        - {kind: node, name: node-3, cpus: 3, zone: a}
        - {kind: create, of: role, name: eng, spec: {path: eng, weight: 3, sharing: {reclaim: FairShare, afterSeconds: 3, minRunSeconds: 3}}}
        - {kind: create, of: role, name: data, spec: {path: data, weight: 3, sharing: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 3}}}
        - {kind: create, of: role, name: eng-web, spec: {path: eng/web, weight: 1}}
        - {kind: create, of: role, name: eng-batch, spec: {path: eng/batch, weight: 1}}
        - {kind: create, of: role, name: data-ml, spec: {path: data/ml, weight: 1}}
        - {kind: create, of: role, name: data-spark, spec: {path: data/spark, weight: 1}}
        - {kind: create, of: quota, name: eng-web, spec: {role: eng/web, limits: {cpus: 5}}}
        - {kind: create, of: quota, name: data-spark, spec: {role: data/spark, guarantees: {cpus: 2}}}
      seconds: 3
    - changes:
        - {kind: job, name: shop, role: eng/web, cpus: 1, instances: 2, tier: production}
        - {kind: job, name: legacy, role: eng/web, cpus: 1, instances: 2, tier: production, stopSeconds: 40}
        - {kind: job, name: gang, role: eng/batch, cpus: 1, instances: 2, isGuest: true, spec: {gang: {minCount: 2, timeoutSeconds: 20}}}
        - {kind: job, name: guest, role: eng/batch, cpus: 1, instances: 2, isGuest: true}
        - {kind: job, name: cache, role: eng/batch, cpus: 1, instances: 1}
      frameworkTasks: 2
      seconds: 2
    - changes:
        - {kind: job, name: filler, role: eng/batch, cpus: 2, instances: 1, stopSeconds: 25}
        - {kind: create, of: budget, name: cache, spec: {selector: {matchLabels: {app: cache}}, minAvailable: 0}}
        - {kind: create, of: budget, name: filler, spec: {selector: {matchLabels: {app: filler}}, minAvailable: 0}}
      seconds: 6
    - changes:
        - {kind: node, name: node-4, cpus: 4, zone: a}
      startsFaults: true
      seconds: 1
    - changes:
        - {kind: job, name: model, role: data/ml, cpus: 1, instances: 2}
      seconds: 1
    - changes:
        - {kind: edit, of: service, name: legacy, spec: {template: {resources: {cpus: 2000m}}, update: {batchSize: 1, maxSurge: 0}}}
      seconds: 1
    - changes:
        - {kind: edit, of: service, name: shop, spec: {template: {resources: {cpus: 2000m}}, update: {batchSize: 1, maxSurge: 1}}}
