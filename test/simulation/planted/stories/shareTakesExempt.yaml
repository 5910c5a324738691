name: 'essential: a fair share or an unnamed tier takes an exempt task'
seed: '70'
policy: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 6}
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1, sharing: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 6}}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y, weight: 1}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: framework, role: a/y, tier: preemptible, cpus: 1, tasks: 3, framework: {answerMs: 3000, sendsNoRequest: true, statesSize: true}}
  - {kind: job, name: fill12, role: b, instances: 1, cpus: 0.125, isGuest: true}
  - {kind: job, name: fill14, role: b, instances: 2, cpus: 3, tier: production}
  - {kind: wait, seconds: 4}
  - {kind: wait, seconds: 2}
