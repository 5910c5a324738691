name: 'placement: a node that rejects Pods gets another'
seed: '14'
actions:
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1, sharing: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 6}}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y, weight: 1}}
  - {kind: job, name: fill11, role: a/y, instances: 4, cpus: 0.25, gpus: 1}
  - {kind: node, name: node-5, cpus: 4, labels: {example.com/model: q, example.com/rack: r2}, gpus: 4}
  - {kind: nodeBreaks, name: node-5, defect: rejectsPods}
  - {kind: wait, seconds: 50}
