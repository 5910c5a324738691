name: the promised quota of a lost guest follows its vacancy to another PodSet
seed: '7900449'
moves: true
hasLevels: true
failureRate: 0.15
actions:
  - {kind: node, name: node-1, cpus: 4, zone: a, labels: {example.com/model: p, example.com/rack: r1}}
  - {kind: node, name: node-2, cpus: 4, zone: a, labels: {example.com/model: p, example.com/rack: r1}}
  - {kind: node, name: node-3, cpus: 4, zone: a, labels: {example.com/model: r, example.com/rack: r2}}
  - {kind: foreignPod, name: blocker12, node: node-1, cpus: 3, stopSeconds: 0}
  - {kind: foreignPod, name: blocker13, node: node-2, cpus: 3, stopSeconds: 0}
  - {kind: foreignPod, name: blocker14, node: node-3, cpus: 3, stopSeconds: 0}
  - {kind: create, of: pool, name: model, spec: {byLabel: example.com/model}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: create, of: role, name: a-x, spec: {path: a/x, weight: 1}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y, weight: 1}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 3}}
  - {kind: create, of: quota, name: b, spec: {role: b, tierLimits: [{tier: preemptible, limits: {cpus: 1}}]}}
  - {kind: create, of: quota, name: a-y, spec: {role: a/y, tierLimits: [{tier: production, limits: {cpus: 2}}]}}
  - {kind: foreignPod, name: foreign11, node: node-1, cpus: 0.5}
  - {kind: rest}
  - {kind: framework, role: a/y, tier: preemptible, cpus: 1, tasks: 2, framework: {answerMs: 10000}}
  - {kind: job, name: small15, role: b, instances: 3, cpus: 1, team: blue, nodeSelector: {example.com/model: p}, isGuest: true}
  - {kind: create, of: budget, name: budget16, spec: {selector: {matchLabels: {team: blue}}, minAvailable: 3}}
  - {kind: wait, seconds: 4}
  - {kind: delete, of: pod, name: blocker12}
  - {kind: delete, of: pod, name: blocker13}
  - {kind: delete, of: pod, name: blocker14}
  - {kind: wait, seconds: 2}
  - {kind: when, moment: a guest is released, afterMs: 0, event: {kind: killOperator}}
  - {kind: when, moment: a victim is evicted, event: {kind: edit, of: node, name: '@held', spec: {unschedulable: true}}}
  - {kind: resize, name: small15, cpus: 2}
  - {kind: rest}
  - {kind: nodeDies, name: node-2}
  - {kind: rest}
