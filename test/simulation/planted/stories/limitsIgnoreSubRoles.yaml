name: 'recount: _ _ has had room for _ passes, but is not placed'
seed: '11'
reference: untidy
actions:
  - {kind: node, name: node-1, cpus: 3}
  - {kind: create, of: role, name: lab, spec: {path: lab, preemption: {enabled: false}}}
  - {kind: create, of: role, name: lab-a, spec: {path: lab/a, preemption: {enabled: true}}}
  - {kind: create, of: role, name: lab-b, spec: {path: lab/b, preemption: {enabled: true}}}
  - {kind: job, cpus: 1, name: holder, role: lab/a, instances: 2}
  - {kind: create, of: quota, name: lab, spec: {role: lab, limits: {cpus: 2}, force: true}}
  - {kind: job, cpus: 1, name: challenger, role: lab/b, instances: 1}
  - {kind: rest}
