name: 'quota: a Quota that fits is refused'
seed: '13'
reference: untidy
actions:
  - {kind: create, of: role, name: lab, spec: {path: lab, preemption: {enabled: true}}}
  - {kind: create, of: quota, name: lab, spec: {role: lab, limits: {cpus: 2}, force: false}}
  - {kind: rest}
