name: two updates to larger sizes share one limit under a new leader
seed: '76000821'
story:
  policy: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 6}
  framework: {role: data/spark, tier: preemptible, cpus: 1}
  kills: [{at: a task finishes, afterMs: 384}]
  failureRate: 0.02
  steps:
    - changes:
        - {kind: node, name: node-1, cpus: 4, zone: a}
        - {kind: node, name: node-2, cpus: 4, zone: a}
        - {kind: node, name: node-3, cpus: 4, zone: a}
        - {kind: node, name: node-4, cpus: 4, zone: b}
        - {kind: create, of: role, name: eng, spec: {path: eng, weight: 2, sharing: {reclaim: FairShare, afterSeconds: 3, minRunSeconds: 0}}}
        - {kind: create, of: role, name: data, spec: {path: data, weight: 2, sharing: {reclaim: Never, afterSeconds: 3, minRunSeconds: 6}}}
        - {kind: create, of: role, name: eng-web, spec: {path: eng/web, weight: 1}}
        - {kind: create, of: role, name: eng-batch, spec: {path: eng/batch, weight: 2}}
        - {kind: create, of: role, name: data-ml, spec: {path: data/ml, weight: 3}}
        - {kind: create, of: role, name: data-spark, spec: {path: data/spark, weight: 1}}
        - {kind: create, of: quota, name: eng-web, spec: {role: eng/web, limits: {cpus: 5}}}
        - {kind: create, of: quota, name: data-ml, spec: {role: data/ml, guarantees: {cpus: 1}}}
        - {kind: create, of: reservation, name: reserved, spec: {role: eng, resources: {cpus: 1}, agent: node-1}}
      seconds: 3
    - changes:
        - {kind: job, name: shop, role: eng/web, cpus: 1, instances: 3, tier: production}
        - {kind: job, name: legacy, role: eng/web, cpus: 1, instances: 2, tier: production, stopSeconds: 25}
        - {kind: job, name: gang, role: eng/batch, cpus: 1, instances: 4, spec: {gang: {minCount: 3, timeoutSeconds: 20}}}
        - {kind: job, name: cache, role: data/ml, cpus: 1, instances: 1}
      frameworkTasks: 1
      seconds: 2
    - changes:
        - {kind: job, name: filler, role: eng/batch, cpus: 2, instances: 4}
        - {kind: create, of: budget, name: gang, spec: {selector: {matchLabels: {app: gang}}, minAvailable: 3}}
        - {kind: create, of: budget, name: cache, spec: {selector: {matchLabels: {app: cache}}, minAvailable: 0}}
      seconds: 6
    - changes:
        - {kind: job, name: model, role: data/ml, cpus: 1, instances: 1}
      startsFaults: true
      seconds: 0
    - changes:
        - {kind: job, name: child, role: eng/batch, cpus: 1, instances: 1, spec: {after: [{job: parent}, {job: parent7}]}}
        - {kind: job, name: parent, role: eng/batch, cpus: 1, instances: 1, stopSeconds: 12, isAdhoc: true, runSeconds: 8, tier: production}
        - {kind: job, name: parent7, role: eng/batch, cpus: 1, instances: 1, isAdhoc: true, runSeconds: 15}
      seconds: 2
    - changes:
        - {kind: edit, of: service, name: legacy, spec: {template: {resources: {cpus: 1500m}}, update: {batchSize: 1, maxSurge: 0}}}
      seconds: 4
    - changes:
        - {kind: edit, of: service, name: shop, spec: {template: {resources: {cpus: 1500m}}, update: {batchSize: 1, maxSurge: 0}}}
    - changes:
        - {kind: job, name: last, role: eng/batch, cpus: 0.5, instances: 6}
