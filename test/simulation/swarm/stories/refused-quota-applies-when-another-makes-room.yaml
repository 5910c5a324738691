name: a refused Quota takes effect as soon as an edit of another one makes room for it
seed: '10850354'
reference: pools
actions:
  - {kind: node, name: node-1, cpus: 2}
  - {kind: create, of: role, name: a, spec: {path: a, weight: 1}}
  - {kind: create, of: role, name: b, spec: {path: b, weight: 1}}
  - {kind: create, of: quota, name: b, spec: {role: b, guarantees: {cpus: 2}}}
  - {kind: wait, seconds: 3}
  - {kind: create, of: quota, name: a, spec: {role: a, guarantees: {cpus: 1}}}
  - {kind: edit, of: quota, name: b, spec: {guarantees: {cpus: 1}}}
