name: a gang starts on free room, and waits for no answer to an offer that it does not need
seed: '92000984'
actions:
  - {kind: node, name: node-1, cpus: 3, labels: {example.com/model: p, example.com/rack: r1}}
  - {kind: node, name: node-3, cpus: 2}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1, sharing: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 10}}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x, weight: 1}}
  - {kind: job, name: fill12, role: a/x, instances: 1, cpus: 1, nodeSelector: {example.com/model: p}, framework: {answerMs: 10000, sendsNoRequest: true}}
  - {kind: gang, plan: {kind: labels, name: labels16, role: a/x, head: {name: head, count: 1, minCount: 1, cpus: 0.5}, worker: {name: worker, count: 3, minCount: 2, cpus: 2}}}
  - {kind: drain, name: node-1}
  - {kind: rest}
  - {kind: plenty}
