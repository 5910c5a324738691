name: the larger successor of an unready instance passes no limit
seed: '60000398'
story:
  policy: {reclaim: Guarantee, afterSeconds: 2, minRunSeconds: 0}
  framework: {role: data/spark, tier: production, cpus: 1}
  kills: [{at: a replaced instance ends, afterMs: 4810}]
  failureRate: 0.05
  steps:
    - changes:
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
      seconds: 3
    - changes:
        - {kind: job, name: shop, role: eng/web, cpus: 1, instances: 3, tier: production}
        - {kind: job, name: legacy, role: eng/web, cpus: 1, instances: 2, tier: production, stopSeconds: 25}
        - {kind: job, name: gang, role: eng/batch, cpus: 1, instances: 2, spec: {gang: {minCount: 2, timeoutSeconds: 20, topologyKey: topology.kubernetes.io/zone}}}
        - {kind: job, name: guest, role: eng/batch, cpus: 1, instances: 1, stopSeconds: 12, isGuest: true}
        - {kind: job, name: cache, role: eng/batch, cpus: 1, instances: 1, stopSeconds: 12}
      frameworkTasks: 3
      seconds: 2
    - changes:
        - {kind: job, name: filler, role: eng/batch, cpus: 1, instances: 1}
      seconds: 6
    - changes:
        - {kind: job, name: model, role: data/ml, cpus: 1, instances: 1}
      startsFaults: true
      seconds: 2
    - changes:
        - {kind: job, name: gang7, role: data/ml, cpus: 1, instances: 2, spec: {gang: {minCount: 2, timeoutSeconds: 20}}}
      seconds: 2
    - changes:
        - {kind: edit, of: service, name: filler, spec: {instances: 0}}
      seconds: 2
    - changes:
        - {kind: edit, of: service, name: shop, spec: {template: {resources: {cpus: 1500m}}, update: {batchSize: 1, maxSurge: 0}}}
      seconds: 4
    - changes:
        - {kind: job, name: gang8, role: eng/batch, cpus: 1, instances: 2, spec: {gang: {minCount: 2, timeoutSeconds: 20}}, isAdhoc: true, runSeconds: 15}
    - changes:
        - {kind: create, of: quota, name: eng-web, spec: {role: eng/web, limits: {cpus: 2}, force: true}}
      seconds: 4
    - changes:
        - {kind: restart, name: shop}
