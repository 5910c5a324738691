name: an instance grows after a pass has approved its hold
seed: '71000052'
story:
  policy: {reclaim: FairShare, afterSeconds: 3, minRunSeconds: 3}
  framework: {role: data/spark, tier: preemptible, cpus: 1}
  kills: [{at: a replaced instance ends, afterMs: 0}]
  failureRate: 0.02
  steps:
    - changes:
        - {kind: node, name: node-1, cpus: 2, zone: b}
        - {kind: node, name: node-2, cpus: 2, zone: b}
        - {kind: node, name: node-3, cpus: 4, zone: a}
        - {kind: node, name: node-4, cpus: 4, zone: b}
        - {kind: node, name: node-5, cpus: 2, zone: b}
        - {kind: node, name: node-6, cpus: 2, zone: b}
        - {kind: node, name: node-7, cpus: 2, zone: b}
        - {kind: node, name: node-8, cpus: 3, zone: a}
        - {kind: node, name: node-9, cpus: 2, zone: a}
        - {kind: node, name: node-10, cpus: 2, zone: a}
        - {kind: node, name: node-11, cpus: 2, zone: a}
        - {kind: node, name: node-12, cpus: 2, zone: a}
        - {kind: create, of: role, name: eng, spec: {path: eng, weight: 3, sharing: {reclaim: Never, afterSeconds: 3, minRunSeconds: 0}}}
        - {kind: create, of: role, name: data, spec: {path: data, weight: 3, sharing: {reclaim: FairShare, afterSeconds: 3, minRunSeconds: 0}}}
        - {kind: create, of: role, name: eng-web, spec: {path: eng/web, weight: 3}}
        - {kind: create, of: role, name: eng-batch, spec: {path: eng/batch, weight: 1}}
        - {kind: create, of: role, name: data-ml, spec: {path: data/ml, weight: 1}}
        - {kind: create, of: role, name: data-spark, spec: {path: data/spark, weight: 2}}
        - {kind: create, of: quota, name: eng, spec: {role: eng, limits: {cpus: 5}}}
        - {kind: create, of: quota, name: data, spec: {role: data, guarantees: {cpus: 3}}}
        - {kind: create, of: reservation, name: reserved, spec: {role: eng/web, resources: {cpus: 1}, agent: node-9}}
      seconds: 3
    - changes:
        - {kind: job, name: shop, role: eng/web, cpus: 1, instances: 3, tier: production}
        - {kind: job, name: legacy, role: eng/web, cpus: 1, instances: 2, tier: production, stopSeconds: 25}
        - {kind: job, name: gang, role: eng/batch, cpus: 1, instances: 3, stopSeconds: 12, isGuest: true, spec: {gang: {minCount: 2, timeoutSeconds: 20}}}
        - {kind: job, name: cache, role: eng/batch, cpus: 1, instances: 1, stopSeconds: 25}
      frameworkTasks: 0
      seconds: 2
    - changes:
        - {kind: job, name: filler, role: data/ml, cpus: 2, instances: 10}
      seconds: 6
    - changes:
        - {kind: job, name: child, role: eng/batch, cpus: 1, instances: 2, stopSeconds: 12, isAdhoc: true, runSeconds: 8, spec: {after: [{job: parent}, {job: parent6}]}}
        - {kind: job, name: parent, role: eng/batch, cpus: 1, instances: 1, isAdhoc: true, runSeconds: 4}
        - {kind: job, name: parent6, role: eng/batch, cpus: 1, instances: 1, isAdhoc: true, runSeconds: 15, tier: production}
      startsFaults: true
      seconds: 1
    - changes:
        - {kind: edit, of: service, name: shop, spec: {template: {resources: {cpus: 1500m}}, update: {batchSize: 1, maxSurge: 1}}}
      seconds: 8
    - changes:
        - {kind: job, name: model, role: data/ml, cpus: 1, instances: 2}
