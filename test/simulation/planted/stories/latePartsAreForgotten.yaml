name: 'gangs: a part of a gang does not follow'
seed: '15'
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1, sharing: {reclaim: FairShare, afterSeconds: 3, minRunSeconds: 10}}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x, weight: 1}}
  - {kind: gang, plan: {kind: LeaderWorkerSet, name: leaderworkerset16, role: a/x, head: {name: head, count: 1, minCount: 1, cpus: 0.5}, worker: {name: worker, count: 2, minCount: 2, cpus: 0.5, gpus: 2, nodeSelector: {example.com/model: p}, isLate: true}}}
  - {kind: rest}
