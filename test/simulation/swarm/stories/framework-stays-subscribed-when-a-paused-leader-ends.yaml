name: a framework stays subscribed to the new leader when the paused one ends
seed: '96600245'
hasStandby: true
actions:
  - {kind: create, of: role, name: a, spec: {path: a, weight: 3, sharing: {reclaim: FairShare, afterSeconds: 3, minRunSeconds: 0}}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y, weight: 2}}
  - {kind: framework, role: a/y, tier: preemptible, cpus: 1, tasks: 3, framework: {answerMs: 10000}}
  - {kind: wait, seconds: 2}
  - {kind: fault, how: pause, hits: leader, seconds: 24}
  - {kind: node, name: node-9, cpus: 4}
  - {kind: rest}
