name: a small service stays essential under a budget that larger Pods satisfy
seed: '1145'
actions:
  - {kind: node, name: node-1, cpus: 4, labels: {example.com/model: p, example.com/rack: r1}}
  - {kind: node, name: node-2, cpus: 4, labels: {example.com/model: q, example.com/rack: r1}}
  - {kind: create, of: pool, name: model, spec: {byLabel: example.com/model, order: 1}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1, sharing: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 0}}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x, weight: 1}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y, weight: 1}}
  - {kind: framework, role: a/y, tier: preemptible, cpus: 1, tasks: 3, framework: {answerMs: 1000}}
  - {kind: job, name: small12, role: a/y, instances: 1, cpus: 0.5, team: blue, priority: 0, spec: {}}
  - {kind: create, of: budget, name: budget13, spec: {selector: {matchLabels: {team: blue}}, minAvailable: 1}}
  - {kind: wait, seconds: 2}
  - {kind: job, name: fill14, role: a/y, instances: 8, cpus: 1, team: blue, isAdhoc: true, runSeconds: 40, priority: 0, spec: {}}
  - {kind: wait, seconds: 20}
  - {kind: job, name: rival15, role: a/x, instances: 4, cpus: 1, stopSeconds: 12, pools: [model/p, model/q], minAvailable: 3, spec: {update: {watchSeconds: 2, maxSurge: 1, maxPerInstanceFailures: 100, maxFailedInstances: 10000, rollbackOnFailure: false}}}
  - {kind: rest}
