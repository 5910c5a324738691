name: 'due: a role gets less than past use gives it'
seed: '1'
policy: {reclaim: FairShare, afterSeconds: 3, minRunSeconds: 0, halfLifeSeconds: 120}
actions:
  - {kind: node, name: node-1, cpus: 8}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: create, of: role, name: b, spec: {path: b}}
  - {kind: job, name: a, role: a, instances: 8, cpus: 1}
  - {kind: wait, seconds: 480}
  - {kind: job, name: b, role: b, instances: 8, cpus: 1}
  - {kind: wait, seconds: 20}
  - {kind: pastUse}
