name: a gang of several parts holds room while a framework's task has notice
seed: '9501522'
policy: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 0}
lagMs: 20
actions:
  - {kind: node, name: node-1, cpus: 2, zone: b, labels: {example.com/rack: r1}, gpus: 2}
  - {kind: node, name: node-2, cpus: 2, zone: a, labels: {example.com/rack: r1}, gpus: 2}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 3}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: wait, seconds: 3}
  - {kind: framework, role: b, tier: preemptible, cpus: 1, tasks: 3, framework: {answerMs: 10}}
  - {kind: wait, seconds: 3}
  - {kind: gang, plan: {kind: labels, name: labels19, role: a, head: {name: head, count: 1, minCount: 1, cpus: 0.5}, worker: {name: worker, count: 2, minCount: 2, cpus: 0.5, gpus: 2}, needsOneRack: true}}
  - {kind: wait, seconds: 8, until: a preemption is intended}
  - {kind: framework, role: b, tier: preemptible, cpus: 1, tasks: 1, framework: {answerMs: 10}}
  - {kind: wait, seconds: 60}
