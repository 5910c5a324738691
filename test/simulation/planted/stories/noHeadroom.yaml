name: 'placement: a task starts in spite of HeldForGuarantee'
seed: '6'
reference: untidy
actions:
  - {kind: node, name: node-1, cpus: 4}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: create, of: role, name: a-y, spec: {path: a/y, weight: 2}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: create, of: quota, name: a-y, spec: {role: a/y, guarantees: {cpus: 4}}}
  - {kind: job, name: fill15, role: b, instances: 4, cpus: 1}
  - {kind: rest}
