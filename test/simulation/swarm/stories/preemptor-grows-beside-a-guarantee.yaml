name: a job that grows while its victims stop preempts for the rest
seed: '1'
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: create, of: role, name: b, spec: {path: b}}
  - {kind: job, name: small, role: a, instances: 4, cpus: 1}
  - {kind: rest}
  - {kind: node, name: node-2, cpus: 4}
  - {kind: create, of: quota, name: b, spec: {role: b, guarantees: {cpus: 3}}}
  - {kind: rest}
  - {kind: job, name: large, role: a, instances: 1, cpus: 3, tier: production}
  - {kind: wait, seconds: 8, until: a victim is evicted}
  - {kind: resize, name: large, cpus: 4}
  - {kind: rest}
