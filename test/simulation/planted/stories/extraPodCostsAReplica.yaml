name: a service that may not shrink rolls out in a role that has its share
seed: '1'
policy: {reclaim: FairShare, afterSeconds: 0, minRunSeconds: 5}
reference: sharing
actions:
  - {kind: node, name: node-1, cpus: 6, zone: a, labels: {}}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: web, role: a, instances: 3, cpus: 1, isGuest: true, surges: true, staysWhole: true, spec: {}}
  - {kind: job, name: batch, role: b, instances: 15, cpus: 1, isAdhoc: true, runSeconds: 8, spec: {}}
  - {kind: wait, seconds: 10}
  - {kind: restart, name: web}
  - {kind: wait, seconds: 25}
