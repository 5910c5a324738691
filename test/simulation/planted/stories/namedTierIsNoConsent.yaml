name: 'essential: an instance does not get its fair share back'
seed: '1'
policy: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 0}
namesTier: true
actions:
  - {kind: node, name: node-1, cpus: 2}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: create, of: role, name: b, spec: {path: b}}
  - {kind: job, name: cart, role: a, instances: 1, cpus: 1, isGuest: true}
  - {kind: job, name: login, role: a, instances: 1, cpus: 1, isGuest: true}
  - {kind: rest}
  - {kind: job, name: rival, role: b, instances: 1, cpus: 1}
  - {kind: rest}
