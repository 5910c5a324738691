name: a gang gathers no room beside services that only one of its parts could reclaim
seed: '1'
policy: {reclaim: FairShare, afterSeconds: 30, minRunSeconds: 60}
actions:
  - {kind: node, name: node-1, cpus: 4, labels: {model: p}}
  - {kind: node, name: node-2, cpus: 10, labels: {model: q}}
  - {kind: create, of: role, name: a, spec: {path: a, sharing: {reclaim: FairShare, afterSeconds: 30, minRunSeconds: 60}}}
  - {kind: create, of: role, name: a-p, spec: {path: a/p}}
  - {kind: create, of: role, name: a-q, spec: {path: a/q}}
  - {kind: create, of: role, name: b, spec: {path: b}}
  - {kind: job, name: sibling, role: a/q, instances: 2, cpus: 2, nodeSelector: {model: q}}
  - {kind: job, name: small, role: b, instances: 6, cpus: 0.5, nodeSelector: {model: p}}
  - {kind: rest}
  - {kind: gang, plan: {kind: JobSet, name: train, role: a/p, head: {name: head, count: 1, minCount: 1, cpus: 0.5}, worker: {name: worker, count: 1, minCount: 1, cpus: 3, nodeSelector: {model: p}}}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: large, role: b, instances: 6, cpus: 1, nodeSelector: {model: q}}
  - {kind: rest}
