name: a burst is judged without the GPUs of a node in quarantine
seed: '11801123'
policy: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 0}
actions:
  - {kind: node, name: node-1, cpus: 2, labels: {example.com/model: p, example.com/rack: r2}, gpus: 2}
  - {kind: node, name: node-2, cpus: 4, gpus: 4}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: create, of: role, name: c, spec: {path: c, weight: 1}}
  - {kind: gang, plan: {kind: RayCluster, name: raycluster13, role: b, head: {name: head, count: 1, minCount: 1, cpus: 0.5}, worker: {name: worker, count: 2, minCount: 2, cpus: 0.25, gpus: 1}}}
  - {kind: nodeBreaks, name: node-2, defect: rejectsPods}
  - {kind: gang, plan: {kind: MPIJob, name: mpijob15, role: c, head: {name: head, count: 1, minCount: 1, cpus: 0.5, nodeSelector: {example.com/model: p}, isLate: true}, worker: {name: worker, count: 1, minCount: 1, cpus: 0.25, gpus: 1}}}
  - {kind: wait, seconds: 50}
