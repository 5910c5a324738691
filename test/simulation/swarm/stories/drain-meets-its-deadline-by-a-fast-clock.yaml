name: a drain meets its deadline by the clock of the leader, which is ahead
seed: '9501460'
policy: {reclaim: FairShare, afterSeconds: 3, minRunSeconds: 6}
hasStandby: true
hasSkew: true
actions:
  - {kind: node, name: node-1, cpus: 4, zone: a}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: web, role: a, instances: 2, cpus: 1, minAvailable: 2, spec: {}}
  - {kind: wait, seconds: 230}
  - {kind: window, name: repair, mode: Drain, nodes: [node-1], seconds: 36000, deadlineSeconds: 20}
  - {kind: rest}
