name: 'essential: a spare task starts before an essential one, beside an offer that neither needs'
seed: '1'
actions:
  - {kind: node, name: node-1, cpus: 2.5}
  - {kind: create, of: role, name: a, spec: {path: a}}
  - {kind: create, of: role, name: b, spec: {path: b}}
  - {kind: create, of: role, name: c, spec: {path: c}}
  - {kind: create, of: quota, name: b, spec: {role: b, limits: {cpus: 500m}}}
  - {kind: job, name: first, role: c, instances: 1, cpus: 2, isAdhoc: true, runSeconds: 10}
  - {kind: wait, seconds: 3}
  - {kind: job, name: batch, role: a, instances: 1, cpus: 1, isAdhoc: true, runSeconds: 10}
  - {kind: wait, seconds: 2}
  - {kind: job, name: web, role: a, instances: 1, cpus: 2}
  - {kind: framework, role: b, tier: preemptible, cpus: 0.5, tasks: 1, framework: {answerMs: 10000}}
  - {kind: rest}
