name: a framework without REQUEST is entitled to one more task, however many it has
seed: '11720034'
reference: pools
actions:
  - {kind: node, name: node-1, cpus: 4, labels: {example.com/model: p, example.com/rack: r1}, gpus: 4}
  - {kind: create, of: pool, name: p, spec: {selector: {example.com/model: p}}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 3, sharing: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 0}}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y, weight: 2}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: job, name: fill12, role: b, instances: 3, cpus: 0.25, gpus: 1}
  - {kind: job, name: rival14, role: a/y, instances: 3, cpus: 0.25, gpus: 1, framework: {answerMs: 1000, sendsNoRequest: true, statesSize: true}}
