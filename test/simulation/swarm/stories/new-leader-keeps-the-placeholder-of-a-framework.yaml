name: a new leader keeps the placeholder of a framework that waits
seed: '1'
hasPlaceholders: true
lagMs: 800
policy: {reclaim: FairShare, afterSeconds: 3, minRunSeconds: 0}
actions:
  - {kind: node, name: node-1, cpus: 2, zone: a}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: busy, role: a, instances: 3, cpus: 1, tier: preemptible, framework: {answerMs: 3000, sendsNoRequest: true, statesSize: true}}
  - {kind: rest}
  - {kind: freshLeader}
