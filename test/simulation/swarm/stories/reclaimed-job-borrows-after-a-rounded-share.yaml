name: a reclaimed job borrows again only after a task that is entitled by rounding among sub-roles
seed: '1'
policy: {reclaim: FairShare, afterSeconds: 2, minRunSeconds: 0}
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: create, of: role, name: a-p, spec: {path: a/p, weight: 1}}
  - {kind: create, of: role, name: a-q, spec: {path: a/q, weight: 1}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: create, of: quota, name: a, spec: {role: a, limits: {cpus: 3}}}
  - {kind: wait, seconds: 3}
  - {kind: job, name: large, role: b, instances: 1, cpus: 3}
  - {kind: job, name: first, role: a/p, instances: 8, cpus: 2, isAdhoc: true, runSeconds: 5}
  - {kind: job, name: second, role: a/q, instances: 8, cpus: 2, isAdhoc: true, runSeconds: 5}
  - {kind: rest}
